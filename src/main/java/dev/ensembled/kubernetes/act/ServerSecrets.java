package dev.ensembled.kubernetes.act;

import dev.ensembled.kubernetes.client.RememberedSecrets;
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
 * The Secrets with which the servers of an ensemble start: the password of their super user, their certificates, and the users of clients.
 * Servers read them only when they start, so the pod template has a fingerprint of each, and another fingerprint leads to restarts.
 */
public record ServerSecrets(SuperUserSecrets superUser, ServerCertificates certificates, UserSecrets users) {
    public static ServerSecrets of(KubernetesClient client, Clock clock) {
        RememberedSecrets secrets = new RememberedSecrets(client, clock);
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

    /** Returns why servers cannot use the users that the spec asks for, while they have others; empty if that is not so. */
    public String problemOfUsers(Desired desired, Workload servers) {
        return servers.users().flatMap(inUse -> users.problem(desired)).orElse("");
    }

    /** Creates and corrects what servers need, and returns the first failure. No Secret keeps a certificate from being renewed. */
    Outcome ensure(Desired desired, Workload servers) {
        return superUser
                .ensure(desired)
                .and(checkUsers(desired, servers))
                .and(certificates.ensure(desired, servers.certificates(), servers::aspects));
    }

    /** Servers that have users keep them while others cannot be used: this must not keep the other objects from being applied. */
    private Outcome checkUsers(Desired desired, Workload servers) {
        Outcome checked = users.check(desired);
        return checked.isApplied() || servers.users().isPresent() ? new Outcome.Applied() : checked;
    }

    /** Returns this shape with the fingerprints of the certificates and the users. */
    Shape fingerprinted(Shape shape, Desired desired, Workload servers) {
        ObjectNames names = ObjectNames.of(desired);
        ServerTls last = ServerTls.of(desired);
        boolean quorumTls =
                last.uses(CertificateUse.QUORUM) || servers.certificates().contains(CertificateUse.QUORUM);
        ServerTls now = quorumTls ? last.withQuorum(ObjectShapes.quorumTls(desired, servers)) : last;
        String salt = superUser.passwords(names).stream().findFirst().orElse("");
        return shape.with(certificates.withCertificates(desired, now)).with(users.of(desired, salt, servers.users()));
    }
}
