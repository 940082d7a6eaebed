package dev.ensembled.kubernetes.act;

import dev.ensembled.kubernetes.client.CachingSecretStore;
import dev.ensembled.kubernetes.observe.ObjectShapes;
import dev.ensembled.kubernetes.observe.Workload;
import dev.ensembled.reconciler.cycle.Outcome;
import dev.ensembled.reconciler.desired.CertificateUse;
import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.desired.ObjectNames;
import dev.ensembled.reconciler.desired.ServerTls;
import dev.ensembled.reconciler.desired.Shape;
import dev.ensembled.reconciler.observed.ObjectState;
import dev.ensembled.zookeeper.credentials.ServerCertificates;
import dev.ensembled.zookeeper.credentials.UserSecrets;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;

/**
 * The Secrets that an ensemble's servers start with: the super user's password, the certificates, and the client users.
 * Servers read them only at startup, so the pod template has a fingerprint of each, and a new fingerprint causes a
 * rolling restart.
 */
public record ServerSecrets(SuperUserSecrets superUser, ServerCertificates certificates, UserSecrets users) {
    public static ServerSecrets of(KubernetesClient client, Clock clock) {
        CachingSecretStore secrets = new CachingSecretStore(client, clock);
        return new ServerSecrets(
                new SuperUserSecrets(client, secrets),
                new ServerCertificates(secrets, clock),
                new UserSecrets(secrets));
    }

    /** Returns the states of the Secrets that ensembled writes, compared with what the spec asks for. */
    public List<ObjectState> states(Desired desired, Workload servers, boolean formed) {
        List<ObjectState> states = new ArrayList<>(List.of(superUser.state(desired, formed)));
        states.addAll(certificates.states(desired, servers.certificates(), servers::aspects));
        return states;
    }

    /** Returns why the desired users are unusable, if the servers already run with users; otherwise an empty string. */
    public String problemOfUsers(Desired desired, Workload servers) {
        return servers.users().flatMap(inUse -> users.problem(desired)).orElse("");
    }

    /**
     * Creates or repairs the Secrets, and returns the first failure. A failure of one Secret never blocks certificate
     * renewal.
     */
    Outcome ensure(Desired desired, Workload servers) {
        return superUser
                .ensure(desired)
                .and(checkUsers(desired, servers))
                .and(certificates.ensure(desired, servers.certificates(), servers::aspects));
    }

    /**
     * Servers that already have users keep them while the new ones are unusable, which must not block the other
     * objects.
     */
    private Outcome checkUsers(Desired desired, Workload servers) {
        Outcome checked = users.check(desired);
        return checked.isApplied() || servers.users().isPresent() ? new Outcome.Applied() : checked;
    }

    /** Returns this shape with the fingerprints of the certificates and the users. */
    Shape fingerprinted(Shape shape, Desired desired, Workload servers) {
        ObjectNames names = ObjectNames.of(desired);
        ServerTls desiredTls = ServerTls.of(desired);
        boolean quorumTls =
                desiredTls.uses(CertificateUse.QUORUM) || servers.certificates().contains(CertificateUse.QUORUM);
        ServerTls currentTls = quorumTls ? desiredTls.withQuorum(ObjectShapes.quorumTls(desired, servers)) : desiredTls;
        String salt = superUser.passwords(names).stream().findFirst().orElse("");
        return shape.with(certificates.withCertificates(desired, currentTls))
                .with(users.of(desired, salt, servers.users()));
    }
}
