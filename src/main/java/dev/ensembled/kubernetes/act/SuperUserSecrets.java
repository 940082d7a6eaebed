package dev.ensembled.kubernetes.act;

import dev.ensembled.common.LogEntry;
import dev.ensembled.common.LogKey;
import dev.ensembled.kubernetes.client.ApiFailure;
import dev.ensembled.kubernetes.client.CachingSecretStore;
import dev.ensembled.kubernetes.client.RecentWrites;
import dev.ensembled.reconciler.cycle.Outcome;
import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.desired.Digest;
import dev.ensembled.reconciler.desired.ObjectNames;
import dev.ensembled.reconciler.observed.ObjectState;
import dev.ensembled.reconciler.observed.ObjectState.State;
import dev.ensembled.reconciler.rollout.decision.Gate;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Optional;
import org.jboss.logging.Logger;

/**
 * Keeps each ensemble's super user password in the Secret {@code NAME-super}, which is created once. Thread-safe.
 *
 * <p>Servers know only a digest, which they read at startup. A new password therefore needs a rolling restart, which a
 * fingerprint of the digest in the pod template triggers. Until then, the previous password is tried too. If the Secret
 * is deleted, both passwords are lost and a new one is generated. The servers then reject every reconfiguration until
 * they have been restarted, so these restarts come first.
 */
public final class SuperUserSecrets {
    private static final Logger LOG = Logger.getLogger(SuperUserSecrets.class);

    private final KubernetesClient client;
    private final CachingSecretStore secrets;

    public SuperUserSecrets(KubernetesClient client, CachingSecretStore secrets) {
        this.client = client;
        this.secrets = secrets;
    }

    /** Returns the state of the Secret compared with what the spec asks for. */
    public ObjectState state(Desired desired, boolean formed) {
        ObjectNames names = new ObjectNames(desired.id());
        State state =
                cached(names).map(secret -> state(secret, desired)).orElse(formed ? State.DRIFTED : State.MISSING);
        return new ObjectState("Secret", names.superSecret(), state, List.of(), "");
    }

    /** Returns a fingerprint that distinguishes digests without disclosing them; empty if there is no digest. */
    public String fingerprint(ObjectNames names) {
        return cached(names)
                .map(SuperSecret::new)
                .flatMap(SuperSecret::digest)
                .map(digest -> Digest.of(digest))
                .orElse("");
    }

    /** Returns all passwords that a server may know, the newest first. */
    public List<String> passwords(ObjectNames names) {
        return cached(names).map(secret -> new SuperSecret(secret).passwords()).orElse(List.of());
    }

    /** Creates or repairs the Secret. */
    public Outcome ensure(Desired desired) {
        ObjectNames names = new ObjectNames(desired.id());
        forget(names);
        Optional<Secret> existing = cached(names);
        if (existing.isPresent() && !names.isOurs(existing.get())) {
            return new Outcome.Blocked(
                    Gate.FOREIGN_OBJECT,
                    "Secret/" + names.superSecret()
                            + " already exists and is not managed by ensembled: rename the ensemble, or delete the Secret");
        }
        if (existing.isPresent() && state(existing.get(), desired) == State.CURRENT) {
            return new Outcome.Applied();
        }
        int rotation = desired.spec().credentials().rotation();
        return ApiFailure.expecting("write Secret/" + names.superSecret(), () -> {
            write(names, existing, rotation);
            forget(names);
            LogEntry.of("super user credentials written")
                    .with(LogKey.ENSEMBLE, names.id())
                    .with(LogKey.ROTATION, rotation)
                    .info(LOG);
            return new Outcome.Applied();
        });
    }

    private void write(ObjectNames names, Optional<Secret> existing, int rotation) {
        if (existing.isEmpty()) {
            client.resource(SuperSecret.create(names, rotation)).create();
        } else {
            client.resource(new SuperSecret(existing.get()).renewed(rotation))
                    .fieldManager(RecentWrites.FIELD_MANAGER)
                    .forceConflicts()
                    .serverSideApply();
        }
    }

    private static State state(Secret secret, Desired desired) {
        SuperSecret found = new SuperSecret(secret);
        if (!found.isConsistent()) {
            return State.DRIFTED;
        }
        boolean complete = found.hasLogin() || !desired.spec().credentials().users();
        return found.rotation() < desired.spec().credentials().rotation() || !found.hasOptOut() || !complete
                ? State.OUTDATED
                : State.CURRENT;
    }

    private Optional<Secret> cached(ObjectNames names) {
        return secrets.getOrFail(names.id().namespace(), names.superSecret());
    }

    private void forget(ObjectNames names) {
        secrets.forget(names.id().namespace(), names.superSecret());
    }
}
