package dev.ensembled.zookeeper.credentials;

import dev.ensembled.common.certificate.ServerCertificate;
import dev.ensembled.common.certificate.UnusableCertificateException;
import dev.ensembled.reconciler.desired.CertificateUse;
import dev.ensembled.reconciler.spec.model.TlsSpec.Authentication;
import dev.ensembled.reconciler.spec.model.TlsSpec.ClientTls;
import io.fabric8.kubernetes.api.model.Secret;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides whether servers can use a certificate instead of the present one.
 *
 * @param certificate the next one
 * @param stores the stores that servers have now; empty if they have no certificate yet
 * @param storesTitle what people call the Secret with the stores
 */
record CertificateCheck(ServerCertificate certificate, Optional<Secret> stores, String storesTitle, Instant now) {
    private static final String TRUST_BOTH = "put both the old and the new CA into " + CertificateSecret.AUTHORITIES
            + ", and ensembled changes over safely (docs/tls.md#change-the-ca)";

    /**
     * Returns what is wrong with the certificate, as a predicate; empty if it can be used.
     *
     * @param port that of clients; needed for their certificate only
     */
    Optional<String> problem(CertificateUse use, ClientTls port) throws UnusableCertificateException {
        certificate.check(now);
        return switch (use) {
            case QUORUM -> amongServers();
            case CLIENT -> {
                Optional<String> unfit = unfit(port);
                yield lostNames().or(() -> unfit).or(() -> lostAuthority(port));
            }
        };
    }

    /** Returns what the certificate lacks for this port for clients, as a predicate; empty if it lacks nothing. */
    Optional<String> unfit(ClientTls port) throws UnusableCertificateException {
        if (port.authentication() != Authentication.None) {
            certificate.requireAuthorities();
        }
        return asClient(port);
    }

    /** Clients that verify a name which the next certificate does not have could not connect any more. */
    private Optional<String> lostNames() {
        Set<String> lost = new TreeSet<>(stores.map(CertificateSecret::names).orElse(Set.of()));
        lost.removeAll(certificate.names());
        return lost.isEmpty()
                ? Optional.empty()
                : Optional.of("has a certificate without names that the present one has: " + String.join(", ", lost)
                        + ". Clients may verify them: add them to the certificate or, if no client uses them, delete "
                        + storesTitle);
    }

    /**
     * A server verifies a client by the authorities that it has now, and by those that it had when it started. If the two sets have no authority
     * in common, no client with a certificate can connect until all servers are restarted. This check compares the servers' own certificates, so it
     * notices the problem only if an authority of clients has signed them, as is usual.
     */
    private Optional<String> lostAuthority(ClientTls port) {
        return verified(CertificateUse.CLIENT, port)
                .filter(former -> !goesTogetherWith(former))
                .map(former ->
                        "has a certificate and CAs that do not go together with those that the servers use now, so that no"
                                + " client with a certificate could connect: " + TRUST_BOTH);
    }

    /** Returns the servers' present certificate, if the servers verify certificates of its CA and another CA signed the next one. */
    Optional<ServerCertificate> ofOtherAuthority(CertificateUse use, ClientTls port) {
        return verified(use, port).filter(former -> !former.sharesAuthorityWith(certificate));
    }

    private Optional<ServerCertificate> verified(CertificateUse use, ClientTls port) {
        return former().filter(present -> use == CertificateUse.QUORUM
                || (port.authentication() != Authentication.None && present.isAcceptedBy(present)));
    }

    /** The certificate that servers have; empty if it has expired, because then the next one has to replace it in any case. */
    private Optional<ServerCertificate> former() {
        return stores.flatMap(CertificateSecret::inUse).filter(present -> !present.hasExpired(now));
    }

    /** The servers need not trust the next certificate yet if the next CAs do: {@link EnsembleCertificate} gives them those CAs first. */
    private boolean goesTogetherWith(ServerCertificate former) {
        return former.isAcceptedBy(certificate)
                && (certificate.isAcceptedBy(former) || certificate.isAcceptedBy(certificate));
    }

    /** Where servers accept only clients with a certificate, ensembled presents the certificate of the servers. */
    private Optional<String> asClient(ClientTls port) {
        boolean presented = port.required() && port.authentication() == Authentication.Need;
        return !presented || certificate.isAcceptedBy(certificate)
                ? Optional.empty()
                : Optional.of("has a certificate that the CAs in " + CertificateSecret.AUTHORITIES
                        + " do not accept for a client. ensembled uses it to connect to the servers, since spec.tls.client requires a"
                        + " certificate of each client: sign it by one of these CAs, for both servers and clients");
    }

    /**
     * Until all servers have read the new certificate, servers with it and servers with the former one have to accept each other. This is not
     * required if the former one has expired: no server accepts it, and it has to be replaced.
     */
    private Optional<String> amongServers() throws UnusableCertificateException {
        certificate.checkAmongServers();
        Optional<ServerCertificate> former = former();
        return former.isEmpty() || goesTogetherWith(former.get())
                ? Optional.empty()
                : Optional.of(
                        "has a certificate and CAs that do not go together with those that the servers use now, so that"
                                + " a restarted server could not join the others: " + TRUST_BOTH);
    }
}
