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
 * The certificate that the servers of one ensemble have for one use. A person or cert-manager writes it to one Secret; from
 * that, ensembled makes the stores that servers read, in another one.
 */
record EnsembleCertificate(SecretStore secrets, Clock clock, Desired desired, CertificateUse use) {

    /** Whether the spec asks for it. */
    boolean isWanted() {
        return ServerTls.of(desired).uses(use);
    }

    /** The state of the stores, compared with the certificate from which they are made. */
    ObjectState storesState(boolean inUse, BooleanSupplier restarted) {
        return new ObjectState("Secret", names().stores(use), state(inUse, restarted), List.of(), "");
    }

    /**
     * Servers keep their certificate if its Secret is deleted, or has another certificate that cannot be used. Stores that are left over from
     * an earlier time are replaced, or the reason why not is reported.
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

    /** A certificate of a new CA waits until every server has restarted with that CA: only a restart proves that a server trusts it. */
    private boolean awaitsRestart(CertificateSecret source, Optional<Secret> stores, BooleanSupplier restarted) {
        return ofOtherAuthority(source, stores)
                        .filter(checked(source)::isAcceptedBy)
                        .isPresent()
                && !restarted.getAsBoolean();
    }

    /** Returns what the stores get next. If the servers do not trust the CA of the new certificate yet, they get only the CAs. */
    private CertificateSecret nextStep(CertificateSecret source, Optional<Secret> stores) {
        return ofOtherAuthority(source, stores)
                .filter(present -> !checked(source).isAcceptedBy(present))
                .map(present -> source.withKeyOf(stores.orElseThrow()))
                .orElse(source);
    }

    private Optional<ServerCertificate> ofOtherAuthority(CertificateSecret source, Optional<Secret> stores) {
        return new CertificateCheck(checked(source), stores, storesTitle(), clock.instant())
                .ofOtherAuthority(use, desired.spec().tls().client());
    }

    /** Returns the certificate of a Secret in which {@link #problem} found nothing wrong. */
    private static ServerCertificate checked(CertificateSecret source) {
        try {
            return source.certificate();
        } catch (UnusableCertificateException e) {
            throw new IllegalStateException("the certificate was read before", e);
        }
    }

    /** Returns the certificate that is to replace the present one, if there is another. */
    private Optional<CertificateSecret> next(Secret stores) {
        return source().filter(source -> !source.digest().equals(CertificateSecret.source(stores)));
    }

    /** Returns the certificate as servers have it; empty if they have none. */
    Optional<CertificateInUse> inUse() {
        return stores().flatMap(stores -> CertificateSecret.validity(stores, clock.instant())
                .map(valid -> new CertificateInUse(
                        use.toString(), sourceTitle(), valid.begins(), valid.expires(), refusal(stores))));
    }

    /** What the spec no longer asks for may be refused without consequence. */
    private String refusal(Secret stores) {
        if (!isWanted()) {
            return "";
        }
        Optional<CertificateSecret> next = next(stores);
        Optional<String> refusal =
                denial().or(() -> next.isPresent() ? problem(next.get(), Optional.of(stores)) : unfit(stores));
        // So that a correction is seen at once
        refusal.ifPresent(reason -> forget());
        return refusal.orElse("");
    }

    /** The spec may ask more of a certificate than before. */
    private Optional<String> unfit(Secret stores) {
        Instant now = clock.instant();
        return CertificateSecret.inUse(stores)
                .filter(present -> use == CertificateUse.CLIENT && !present.hasExpired(now))
                .flatMap(present -> explained(() -> new CertificateCheck(present, Optional.empty(), "", now)
                        .unfit(desired.spec().tls().client())));
    }

    /** Makes the stores from the certificate, unless they are made or the certificate cannot be used. */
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
        Optional<Secret> present = stores.filter(secret -> inUse);
        Optional<String> problem = source.isEmpty() ? Optional.of(missing()) : problem(source.get(), present);
        return problem.isPresent()
                ? new Outcome.Blocked(Gate.CERTIFICATE, problem.get())
                : write(nextStep(source.get(), present), stores);
    }

    private String missing() {
        String need = isWanted()
                ? "spec.tls." + use + " requires it"
                : "the servers need it until TLS is turned off in each of them";
        return sourceTitle() + " does not exist, and " + need + ": create it with " + CertificateSecret.CERTIFICATE
                + ", " + CertificateSecret.KEY + " and " + CertificateSecret.AUTHORITIES + ", for example "
                + secrets.exampleOfCertificate();
    }

    private Outcome write(CertificateSecret source, Optional<Secret> stores) {
        try {
            Secret wanted = source.stores(names(), use);
            Outcome written = secrets.write(
                    stores.isEmpty() ? wanted : CertificateSecret.replacing(stores.get(), wanted, clock.instant()),
                    stores);
            forget();
            return written;
        } catch (UnusableCertificateException e) {
            throw new IllegalStateException("the certificate was read before", e);
        }
    }

    /** Returns why servers that have these stores cannot use the certificate, and what to do; empty if they can. */
    private Optional<String> problem(CertificateSecret source, Optional<Secret> former) {
        return explained(() -> new CertificateCheck(source.certificate(), former, storesTitle(), clock.instant())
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

    /** Why the certificate or its stores may not be read; empty if both may. */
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
