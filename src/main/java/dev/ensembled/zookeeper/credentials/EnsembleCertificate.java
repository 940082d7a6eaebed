package dev.ensembled.zookeeper.credentials;

import dev.ensembled.common.certificate.ServerCertificate;
import dev.ensembled.common.certificate.UnusableCertificateException;
import dev.ensembled.reconciler.cycle.Outcome;
import dev.ensembled.reconciler.desired.CertificateUse;
import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.desired.ObjectNames;
import dev.ensembled.reconciler.desired.ServerTls;
import dev.ensembled.reconciler.observed.CertificateInUse;
import dev.ensembled.reconciler.observed.ObjectState;
import dev.ensembled.reconciler.observed.ObjectState.State;
import dev.ensembled.reconciler.rollout.decision.Gate;
import io.fabric8.kubernetes.api.model.Secret;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The certificate that one ensemble's servers have for one use. A user or cert-manager writes it to a source Secret.
 * From that, ensembled builds a second Secret with the key and trust stores that the servers read.
 */
record EnsembleCertificate(SecretStore secrets, Clock clock, Desired desired, CertificateUse use) {

    /** Whether the spec asks for this certificate. */
    boolean isDesired() {
        return ServerTls.of(desired).uses(use);
    }

    /** Returns the state of the stores, compared with their source certificate. */
    ObjectState storesState(boolean inUse, BooleanSupplier restarted) {
        return new ObjectState("Secret", names().stores(use), state(inUse, restarted), List.of(), "");
    }

    /**
     * Servers keep their certificate if the source Secret is deleted or gets an unusable certificate. Leftover stores
     * that no server uses are replaced, or else the reason is reported.
     */
    private State state(boolean inUse, BooleanSupplier restarted) {
        Optional<Secret> stores = stores();
        if (stores.isEmpty()) {
            return State.MISSING;
        }
        return next(stores.get())
                        .filter(source -> !inUse
                                || (problem(source, stores).isEmpty() && !awaitsRestart(source, stores, restarted)))
                        .isPresent()
                ? State.OUTDATED
                : State.CURRENT;
    }

    /**
     * A certificate from a new CA waits until every server has restarted with that CA, because only a restart proves
     * that a server trusts it.
     */
    private boolean awaitsRestart(CertificateSecret source, Optional<Secret> stores, BooleanSupplier restarted) {
        return currentIfCaChanges(source, stores)
                        .filter(checked(source)::isAcceptedBy)
                        .isPresent()
                && !restarted.getAsBoolean();
    }

    /**
     * Returns the stores' next content. If the servers do not trust the new certificate's CA yet, they get only the
     * CAs.
     */
    private CertificateSecret nextStep(CertificateSecret source, Optional<Secret> stores) {
        return currentIfCaChanges(source, stores)
                .filter(current -> !checked(source).isAcceptedBy(current))
                .map(current -> source.withKeyOf(stores.orElseThrow()))
                .orElse(source);
    }

    private Optional<ServerCertificate> currentIfCaChanges(CertificateSecret source, Optional<Secret> stores) {
        return new CertificateCheck(checked(source), stores, storesTitle(), clock.instant())
                .currentIfCaChanges(use, desired.spec().tls().client());
    }

    /** Returns the certificate of a Secret that has passed {@link #problem}. */
    private static ServerCertificate checked(CertificateSecret source) {
        try {
            return source.certificate();
        } catch (UnusableCertificateException e) {
            throw new IllegalStateException("the certificate was read before", e);
        }
    }

    /** Returns the source certificate if it differs from the one in the stores. */
    private Optional<CertificateSecret> next(Secret stores) {
        return source().filter(source -> !source.digest().equals(CertificateSecret.source(stores)));
    }

    /** Returns the certificate that the servers use; empty if they have none. */
    Optional<CertificateInUse> inUse() {
        return stores().flatMap(stores -> CertificateSecret.validity(stores, clock.instant())
                .map(valid -> new CertificateInUse(
                        use.toString(), sourceTitle(), valid.begins(), valid.expires(), refusal(stores))));
    }

    /**
     * Returns why the source certificate is rejected, or an empty string. A certificate that the spec no longer asks
     * for is not checked.
     */
    private String refusal(Secret stores) {
        if (!isDesired()) {
            return "";
        }
        Optional<CertificateSecret> next = next(stores);
        Optional<String> refusal =
                denial().or(() -> next.isPresent() ? problem(next.get(), Optional.of(stores)) : unfit(stores));
        // Drop the cached Secrets, so that a fix is seen immediately.
        refusal.ifPresent(reason -> forget());
        return refusal.orElse("");
    }

    /** Checks the certificate in use again, because the spec's requirements may have become stricter. */
    private Optional<String> unfit(Secret stores) {
        Instant now = clock.instant();
        return CertificateSecret.inUse(stores)
                .filter(current -> use == CertificateUse.CLIENT && !current.hasExpired(now))
                .flatMap(current -> explained(() -> new CertificateCheck(current, Optional.empty(), "", now)
                        .unfit(desired.spec().tls().client())));
    }

    /** Builds the stores from the certificate, unless they are up to date or the certificate is unusable. */
    Outcome ensure(boolean inUse, BooleanSupplier restarted) {
        forget();
        if (state(inUse, restarted) == State.CURRENT) {
            return new Outcome.Applied();
        }
        Optional<String> denial = denial();
        if (denial.isPresent()) {
            return new Outcome.Blocked(Gate.REFUSED_BY_API, denial.get());
        }
        Optional<Secret> stores = stores();
        if (stores.filter(secret -> !names().isOurs(secret)).isPresent()) {
            return new Outcome.Blocked(
                    Gate.FOREIGN_OBJECT,
                    storesTitle()
                            + " already exists and is not managed by ensembled: rename the ensemble, or delete the Secret");
        }
        Optional<CertificateSecret> source = source();
        Optional<Secret> current = stores.filter(secret -> inUse);
        Optional<String> problem = source.isEmpty() ? Optional.of(missing()) : problem(source.get(), current);
        return problem.isPresent()
                ? new Outcome.Blocked(Gate.CERTIFICATE, problem.get())
                : write(nextStep(source.get(), current), stores);
    }

    private String missing() {
        String need = isDesired()
                ? "spec.tls." + use + " requires it"
                : "the servers need it until TLS is turned off in each of them";
        return sourceTitle() + " does not exist, and " + need + ": create it with " + CertificateSecret.CERTIFICATE
                + ", " + CertificateSecret.KEY + " and " + CertificateSecret.AUTHORITIES + ", for example "
                + secrets.exampleOfCertificate();
    }

    private Outcome write(CertificateSecret source, Optional<Secret> stores) {
        try {
            Secret newStores = source.stores(names(), use);
            Outcome written = secrets.write(
                    stores.isEmpty()
                            ? newStores
                            : CertificateSecret.replacing(stores.get(), newStores, clock.instant()),
                    stores);
            forget();
            return written;
        } catch (UnusableCertificateException e) {
            throw new IllegalStateException("the certificate was read before", e);
        }
    }

    /** Returns why servers with these stores cannot use the certificate, and what to do; empty if they can. */
    private Optional<String> problem(CertificateSecret source, Optional<Secret> currentStores) {
        return explained(() -> new CertificateCheck(source.certificate(), currentStores, storesTitle(), clock.instant())
                .problem(use, desired.spec().tls().client()));
    }

    private interface Check {
        Optional<String> problem() throws UnusableCertificateException;
    }

    private Optional<String> explained(Check check) {
        try {
            return check.problem().map(problem -> sourceTitle() + " " + problem);
        } catch (UnusableCertificateException e) {
            return Optional.of(sourceTitle() + " cannot be used: " + e.getMessage());
        }
    }

    /** Returns why the daemon may not read the certificate or its stores; empty if it may read both. */
    Optional<String> denial() {
        String namespace = desired.id().namespace();
        return secrets.denial(namespace, names().certificate(use))
                .or(() -> secrets.denial(namespace, names().stores(use)));
    }

    private Optional<CertificateSecret> source() {
        return secrets.get(desired.id().namespace(), names().certificate(use)).map(CertificateSecret::new);
    }

    Optional<Secret> stores() {
        return secrets.get(desired.id().namespace(), names().stores(use));
    }

    private String sourceTitle() {
        return secrets.title(desired.id().namespace(), names().certificate(use));
    }

    String storesTitle() {
        return secrets.title(desired.id().namespace(), names().stores(use));
    }

    private void forget() {
        secrets.forget(desired.id().namespace(), names().certificate(use));
        secrets.forget(desired.id().namespace(), names().stores(use));
    }

    private ObjectNames names() {
        return ObjectNames.of(desired);
    }
}
