package dev.ensembled.common.certificate;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * The certificate with which the servers of an ensemble identify themselves to each other, its key, and the authorities whose
 * certificates they accept.
 *
 * @param chain the certificate, then those that sign it, without the authority
 */
public record ServerCertificate(List<X509Certificate> chain, PrivateKey key, List<X509Certificate> authorities) {
    private static final char[] NO_PASSWORD = {};

    /** An elliptic curve has either name, depending on who read the key. */
    private static final Set<String> KEY_TYPES = Set.of("RSA", "EC", "ECDSA");

    public ServerCertificate {
        chain = List.copyOf(chain);
        authorities = List.copyOf(authorities);
    }

    /** The certificate, the first in its chain. */
    private X509Certificate own() {
        return chain.get(0);
    }

    /** Returns the names by which clients verify the server; empty if it has only a common name. */
    public Set<String> names() {
        try {
            return Stream.ofNullable(own().getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .map(name -> String.valueOf(name.get(1)))
                    .collect(Collectors.toCollection(TreeSet::new));
        } catch (CertificateException e) {
            return Set.of();
        }
    }

    public boolean hasExpired(Instant now) {
        return now.isAfter(own().getNotAfter().toInstant());
    }

    /**
     * Checks that a server can identify itself with this certificate.
     *
     * @throws UnusableCertificateException if it cannot
     */
    public void check(Instant now) throws UnusableCertificateException {
        if (!KEY_TYPES.contains(key.getAlgorithm())) {
            throw new UnusableCertificateException("ZooKeeper cannot read the key in tls.key, whose type is "
                    + key.getAlgorithm() + "; expected RSA or ECDSA");
        }
        if (!PemText.match(own(), key)) {
            throw new UnusableCertificateException("tls.key is not the key of the certificate in tls.crt");
        }
        if (hasExpired(now)) {
            throw new UnusableCertificateException("the certificate in tls.crt expired at "
                    + own().getNotAfter().toInstant());
        }
        try {
            own().checkValidity(Date.from(now));
        } catch (CertificateException e) {
            throw new UnusableCertificateException(
                    "the certificate in tls.crt is valid only from "
                            + own().getNotBefore().toInstant(),
                    e);
        }
    }

    /**
     * Checks that servers with this certificate accept each other.
     *
     * @throws UnusableCertificateException if they do not
     */
    public void checkAmongServers() throws UnusableCertificateException {
        requireAuthorities();
        if (!isAcceptedBy(this)) {
            throw new UnusableCertificateException(
                    "the CAs in ca.crt do not accept the certificate in tls.crt for both" + " servers and clients");
        }
    }

    /**
     * Checks that there are authorities whose certificates a server accepts.
     *
     * @throws UnusableCertificateException if there are none
     */
    public void requireAuthorities() throws UnusableCertificateException {
        if (authorities.isEmpty()) {
            throw new UnusableCertificateException("it has no ca.crt");
        }
    }

    /** Whether servers with the other certificate accept a server with this one, to whichever the connection is made. */
    public boolean isAcceptedBy(ServerCertificate other) {
        X509Certificate[] presented = chain.toArray(X509Certificate[]::new);
        try {
            X509TrustManager manager = trustManager(other.authorities);
            manager.checkServerTrusted(presented, "UNKNOWN");
            manager.checkClientTrusted(presented, "UNKNOWN");
            return true;
        } catch (CertificateException e) {
            return false;
        }
    }

    /** Whether one of this certificate's CAs accepts both this certificate and the other. */
    public boolean sharesAuthorityWith(ServerCertificate other) {
        return authorities.stream()
                .map(authority -> new ServerCertificate(chain, key, List.of(authority)))
                .anyMatch(one -> isAcceptedBy(one) && other.isAcceptedBy(one));
    }

    /**
     * Returns the TLS context of a client that has this certificate, and accepts servers as servers accept each other: whatever names
     * their certificates have.
     */
    public SSLContext contextOfClient() {
        try {
            KeyStore own = KeyStore.getInstance("PKCS12");
            own.load(null, null);
            own.setKeyEntry("own", key, NO_PASSWORD, chain.toArray(X509Certificate[]::new));
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(own, NO_PASSWORD);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    keys.getKeyManagers(),
                    new TrustManager[] {new NamelessTrustManager(trustManager(authorities))},
                    null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("every Java runtime has this key store and TLS", e);
        }
    }

    private static X509TrustManager trustManager(List<X509Certificate> authorities) {
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(TrustStore.of(authorities));
            return Stream.<TrustManager>of(factory.getTrustManagers())
                    .filter(X509TrustManager.class::isInstance)
                    .map(X509TrustManager.class::cast)
                    .findFirst()
                    .orElseThrow();
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("every Java runtime has this key store and this trust manager", e);
        }
    }

    /** Returns the key and the certificate as ZooKeeper reads them from one PEM file. */
    public String keyStore() {
        return PemText.of(key) + PemText.of(chain);
    }

    /** Returns the authorities in PEM format. */
    public String authoritiesText() {
        return PemText.of(authorities);
    }

    /** Does not show the key. */
    @Override
    public String toString() {
        return "ServerCertificate of " + own().getSubjectX500Principal();
    }
}
