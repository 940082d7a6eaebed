package dev.ensembled.zookeeper.credentials;

import dev.ensembled.common.certificate.UnusableCertificateException;
import dev.ensembled.reconciler.cycle.Outcome;
import dev.ensembled.reconciler.cycle.PlatformRejectionException;
import dev.ensembled.reconciler.cycle.RetryLaterException;
import dev.ensembled.reconciler.desired.CertificateUse;
import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.desired.ServerTls;
import dev.ensembled.reconciler.observed.CertificateInUse;
import dev.ensembled.reconciler.observed.ObjectState;
import dev.ensembled.reconciler.observed.TlsAccess;
import dev.ensembled.reconciler.spec.model.TlsSpec;
import dev.ensembled.reconciler.spec.model.TlsSpec.Authentication;
import dev.ensembled.reconciler.spec.model.TlsSpec.ClientTls;
import io.fabric8.kubernetes.api.model.Secret;
import java.time.Clock;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Gives the servers of each ensemble their certificates: from the Secrets {@code NAME-quorum-tls} and {@code NAME-client-tls}, which a
 * person or cert-manager writes, to the stores that servers read. A certificate that servers cannot use is not put into their stores.
 * Thread-safe.
 */
public final class ServerCertificates {
    private final SecretStore secrets;
    private final Clock clock;

    public ServerCertificates(SecretStore secrets, Clock clock) {
        this.secrets = secrets;
        this.clock = clock;
    }

    private EnsembleCertificate of(Desired desired, CertificateUse use) {
        return new EnsembleCertificate(secrets, clock, desired, use);
    }

    /** When TLS between the servers is turned off, they need their certificate until none of them connects with it. */
    private List<EnsembleCertificate> needed(Desired desired, Set<CertificateUse> inUse) {
        return Arrays.stream(CertificateUse.values())
                .map(use -> of(desired, use))
                .filter(certificate -> certificate.isWanted()
                        || (certificate.use() == CertificateUse.QUORUM && inUse.contains(CertificateUse.QUORUM)))
                .toList();
    }

    /**
     * Returns the states of the stores that servers need, compared with their certificates.
     *
     * @param inUse what servers have certificates for now
     * @param running the aspects of each server that exists
     */
    public List<ObjectState> states(
            Desired desired, Set<CertificateUse> inUse, Supplier<List<Map<String, String>>> running) {
        return needed(desired, inUse).stream()
                .map(certificate -> certificate.storesState(
                        inUse.contains(certificate.use()), restarted(desired, certificate.use(), running)))
                .toList();
    }

    /**
     * Returns the certificates that servers need, as they have them.
     *
     * @param inUse what servers have certificates for now
     */
    public List<CertificateInUse> inUse(Desired desired, Set<CertificateUse> inUse) {
        return needed(desired, inUse).stream()
                .flatMap(certificate -> certificate.inUse().stream())
                .toList();
    }

    /**
     * Makes the stores from each usable certificate that servers need, and returns the first failure.
     *
     * @param inUse what servers have certificates for now
     * @param running the aspects of each server that exists
     */
    public Outcome ensure(Desired desired, Set<CertificateUse> inUse, Supplier<List<Map<String, String>>> running) {
        Outcome outcome = new Outcome.Applied();
        for (EnsembleCertificate certificate : needed(desired, inUse)) {
            outcome = outcome.and(certificate.ensure(
                    inUse.contains(certificate.use()), restarted(desired, certificate.use(), running)));
        }
        return outcome;
    }

    /** Whether every server has started with the CAs that are in its stores now. */
    private BooleanSupplier restarted(
            Desired desired, CertificateUse use, Supplier<List<Map<String, String>>> running) {
        return () -> {
            String current =
                    withCertificates(desired, ServerTls.of(desired)).aspects().get(use.aspect());
            return running.get().stream().allMatch(aspects -> Objects.equals(current, aspects.get(use.aspect())));
        };
    }

    /** Adds digests of what the certificates have, because servers are restarted when they get others. */
    public ServerTls withCertificates(Desired desired, ServerTls tls) {
        Map<CertificateUse, String> restartedFor = new EnumMap<>(CertificateUse.class);
        for (CertificateUse use : CertificateUse.values()) {
            // The daemon may read only those Secrets that an ensemble needs.
            if (tls.uses(use)) {
                Optional<Secret> stores = of(desired, use).stores();
                if (!isReadAgain(desired, use)) {
                    restartedFor.put(use, stores.map(CertificateSecret::source).orElse(""));
                } else if (tls.accepts(use)) {
                    restartedFor.put(
                            use, stores.map(CertificateSecret::authorities).orElse(""));
                }
            }
        }
        return new ServerTls(tls.client(), tls.quorum(), restartedFor);
    }

    /** Whether servers notice another certificate. Until 3.8.4, they read that for clients only when they start (ZOOKEEPER-4546). */
    private static boolean isReadAgain(Desired desired, CertificateUse use) {
        return use != CertificateUse.CLIENT || !desired.spec().version().matches("3\\.8\\.[0-4]");
    }

    /** Returns what connections with TLS to the servers of an ensemble need; empty if they have no certificate for clients. */
    public Optional<TlsAccess> access(Desired desired) {
        Optional<ClientTls> port = Optional.ofNullable(desired.spec().tls().client());
        Optional<Secret> stores = of(desired, CertificateUse.CLIENT).stores();
        // Until its restart, a server may need a certificate that the spec no longer asks for; one that it would refuse
        // is not presented
        boolean identifies = port.filter(client -> client.authentication() != Authentication.Need)
                        .isEmpty()
                || stores.flatMap(CertificateSecret::inUse)
                        .filter(certificate -> certificate.isAcceptedBy(certificate))
                        .isPresent();
        try {
            return stores.isEmpty()
                    ? Optional.empty()
                    : Optional.of(CertificateSecret.access(stores.get(), identifies));
        } catch (UnusableCertificateException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns what a connection to an AdminServer needs, which has the certificate for the other servers; empty if it has no TLS. An
     * AdminServer reads its certificate only when it starts, so all certificates of the authorities are accepted.
     */
    public Optional<TlsAccess> accessToAdminServers(Desired desired) {
        if (TlsSpec.OF_ADMIN_SERVER.stream()
                .noneMatch(key -> "true".equals(desired.spec().config().get(key)))) {
            return Optional.empty();
        }
        EnsembleCertificate certificate = of(desired, CertificateUse.QUORUM);
        Secret stores = certificate.stores().orElseThrow(() -> certificate
                .denial()
                .<RetryLaterException>map(denial -> new PlatformRejectionException(denial, null))
                .orElseGet(() -> new RetryLaterException(certificate.storesTitle() + " does not exist yet")));
        return Optional.of(CertificateSecret.accessAmongServers(stores));
    }
}
