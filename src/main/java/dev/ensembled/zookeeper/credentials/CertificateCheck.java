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
 * Checks whether servers can switch from their current certificate to a new one.
 *
 * @param certificate the new certificate
 * @param stores the servers' current key and trust stores; empty if they have no certificate yet
 * @param storesTitle the name of the stores' Secret, for messages
 */
record CertificateCheck(ServerCertificate certificate, Optional<Secret> stores, String storesTitle, Instant now) {
    private static final String TRUST_BOTH = "put both the old and the new CA into " + CertificateSecret.AUTHORITIES
            + ", and ensembled changes over safely (docs/tls.md#change-the-ca)";

    /**
     * Returns what is wrong with the certificate, phrased to follow the Secret's name; empty if it is usable.
     *
     * @param port the client port's settings; needed only for that port's certificate
     */
    Optional<String> problem(CertificateUse use, ClientTls port) throws UnusableCertificateException {
        certificate.check(now);
        return switch (use) {
            case QUORUM -> quorumProblem();
            case CLIENT -> {
                Optional<String> unfit = unfit(port);
                yield lostNames().or(() -> unfit).or(() -> lostAuthority(port));
            }
        };
    }

    /**
     * Returns why the certificate does not suit the client port's settings, phrased to follow the Secret's name; empty
     * if it does.
     */
    Optional<String> unfit(ClientTls port) throws UnusableCertificateException {
        if (port.authentication() != Authentication.None) {
            certificate.requireAuthorities();
        }
        return problemAsClient(port);
    }

    /** Clients that verify a name that the new certificate lacks could no longer connect. */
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
     * A server verifies a client against both its current CAs and the CAs that it started with. If the two sets have no
     * CA in common, no client with a certificate can connect until all servers are restarted. This check compares the
     * servers' own certificates, so it detects the problem only in the usual case that a client CA signed them.
     */
    private Optional<String> lostAuthority(ClientTls port) {
        return verified(CertificateUse.CLIENT, port)
                .filter(current -> !isCompatibleWith(current))
                .map(current ->
                        "has a certificate and CAs that do not go together with those that the servers use now, so that no"
                                + " client with a certificate could connect: " + TRUST_BOTH);
    }

    /**
     * Returns the servers' current certificate, if they verify certificates from its CA and a different CA signed the
     * new one.
     */
    Optional<ServerCertificate> currentIfCaChanges(CertificateUse use, ClientTls port) {
        return verified(use, port).filter(current -> !current.sharesAuthorityWith(certificate));
    }

    private Optional<ServerCertificate> verified(CertificateUse use, ClientTls port) {
        return current()
                .filter(inUse -> use == CertificateUse.QUORUM
                        || (port.authentication() != Authentication.None && inUse.isAcceptedBy(inUse)));
    }

    /**
     * Returns the servers' current certificate; empty if it has expired, because it then has to be replaced in any
     * case.
     */
    private Optional<ServerCertificate> current() {
        return stores.flatMap(CertificateSecret::inUse).filter(inUse -> !inUse.hasExpired(now));
    }

    /**
     * The servers need not trust the new certificate yet if the new CAs do, because {@link EnsembleCertificate} rolls
     * out those CAs first.
     */
    private boolean isCompatibleWith(ServerCertificate current) {
        return current.isAcceptedBy(certificate)
                && (certificate.isAcceptedBy(current) || certificate.isAcceptedBy(certificate));
    }

    /** If servers require a client certificate, ensembled presents the servers' own certificate. */
    private Optional<String> problemAsClient(ClientTls port) {
        boolean presented = port.required() && port.authentication() == Authentication.Need;
        return !presented || certificate.isAcceptedBy(certificate)
                ? Optional.empty()
                : Optional.of("has a certificate that the CAs in " + CertificateSecret.AUTHORITIES
                        + " do not accept for a client. ensembled uses it to connect to the servers, since spec.tls.client requires a"
                        + " certificate of each client: sign it by one of these CAs, for both servers and clients");
    }

    /**
     * Until all servers have read the new certificate, servers with the old and the new one have to accept each other.
     * This is not required if the old certificate has expired: no server accepts it, and it has to be replaced.
     */
    private Optional<String> quorumProblem() throws UnusableCertificateException {
        certificate.checkAmongServers();
        Optional<ServerCertificate> current = current();
        return current.isEmpty() || isCompatibleWith(current.get())
                ? Optional.empty()
                : Optional.of(
                        "has a certificate and CAs that do not go together with those that the servers use now, so that"
                                + " a restarted server could not join the others: " + TRUST_BOTH);
    }
}
