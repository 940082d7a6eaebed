package dev.ensembled.reconciler.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ensembled.reconciler.Golden;
import dev.ensembled.reconciler.Scene;
import dev.ensembled.reconciler.cycle.BlockedCycle;
import dev.ensembled.reconciler.rollout.decision.Decision;
import dev.ensembled.reconciler.rollout.decision.Gate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Situations in which the platform or a server rejects a step. These messages are defined in the daemon module, so each
 * copy here is checked against the daemon's source code. Text in braces stands for runtime values and is not checked.
 */
final class PlatformMessages {
    private static final String LEADER = "{kafka-0:2181}";
    private static final String ADMIN_SERVER = "snapshot on {kafka-1:8080}: ";
    private static final String OR_WITHOUT_SNAPSHOT =
            "{}, or set admin.enableServer to false in spec.config to upgrade without a snapshot";

    private final String sources = sources();

    static List<ClosedGate> all() {
        PlatformMessages messages = new PlatformMessages();
        return Stream.of(
                        messages.objects(),
                        messages.leader(),
                        messages.snapshot(),
                        messages.eviction(),
                        messages.localMode())
                .flatMap(List::stream)
                .toList();
    }

    private List<ClosedGate> objects() {
        return List.of(
                rejection(
                        Gate.CHROOT,
                        "The leader does not create a chroot",
                        "cannot create the chroot {/locks/solr: NOCHILDRENFOREPHEMERALS at /locks/solr}. Its parent is an"
                                + " ephemeral znode, which cannot have children"),
                rejection(
                        Gate.FOREIGN_OBJECT,
                        "An object of that name exists",
                        "{Service/kafka} already exists and is not managed by ensembled: rename the ensemble, or delete the"
                                + " object"),
                rejection(
                        Gate.FOREIGN_OBJECT,
                        "A Secret of that name exists",
                        "Secret/{kafka-super} already exists and is not managed by ensembled: rename the ensemble, or delete"
                                + " the Secret"),
                rejection(
                        Gate.IMMUTABLE_FIELD,
                        "A field cannot be changed",
                        "cannot update {StatefulSet/kafka}, which has immutable fields{} (differs in"
                                + " {spec.volumeClaimTemplates}){}; nothing was changed. Restore the previous value in the"
                                + " spec. API server: {updates to statefulset spec are forbidden}"),
                rejection(
                        Gate.REFUSED_BY_API,
                        "The API server rejects an object",
                        "apply {StatefulSet/kafka}: {admission webhook \"images.example.com\" denied the request}"),
                rejection(
                        Gate.REFUSED_BY_API,
                        "The daemon lacks a permission",
                        "read a Secret for {streaming/kafka}: {secrets \"kafka-super\" is forbidden: User \"ensembled\" cannot get"
                                + " resource \"secrets\"}. Add this permission to the daemon's Role in that namespace"
                                + " (docs/kubernetes.md, Rights)"),
                ClosedGate.fromDecision(
                        "The API server does not answer",
                        Scene.of(3),
                        new Decision.Wait(
                                Gate.CYCLE_FAILED,
                                reason("read the objects of {streaming/kafka}: {timeout}"),
                                Optional.empty())),
                ClosedGate.fromDecision(
                        "An unexpected error",
                        Scene.of(3),
                        new Decision.Stalled(
                                Gate.CYCLE_FAILED,
                                reason(
                                        "unexpected error, please report it with the daemon's log: {java.lang.NullPointerException}"))),
                rejection(
                        Gate.VOLUME_REPLACEMENT,
                        "The old volumes would be deleted",
                        "deleting the PVCs would also delete the old volumes and their data. To keep them: kubectl patch"
                                + " persistentvolume {pvc-1 pvc-2 pvc-3 --field-manager=ensembled-cli -p ...}. If you do not need them, set"
                                + " spec.storage.deletionPolicy to Delete"),
                rejection(
                        Gate.CERTIFICATE,
                        "There is no certificate",
                        "Secret/{kafka-quorum-tls }does not exist, but {}spec.tls.{quorum} requires it{}: create it with {tls.crt},"
                                + " {tls.key} and {ca.crt}, for example {using a cert-manager Certificate}"),
                rejection(
                        Gate.CERTIFICATE,
                        "The certificate cannot be used",
                        "Secret/{kafka-quorum-tls }cannot be used: {tls.key is not the key of the certificate in tls.crt}"),
                rejection(
                        Gate.CERTIFICATE,
                        "The other servers would reject the certificate",
                        "Secret/{kafka-quorum-tls }has a certificate and CAs that are incompatible with the"
                                + " servers' current ones, so a restarted server could not join the others: {}put both the old and"
                                + " the new CA into {ca.crt}, and ensembled will switch over safely (docs/tls.md#change-the-ca)"),
                rejection(
                        Gate.PLAIN_CLIENTS,
                        "Clients without TLS are connected",
                        "clients are connected to port {2181} without TLS: {10.244.1.7}{ (sessions: 2)}{}. Move them to the"
                                + " TLS port, or set spec.tls.client.required to false"),
                rejection(
                        Gate.USERS,
                        "There are no users",
                        "Secret/{kafka-users }has no users, but spec.credentials.users requires them: create it with one key per"
                                + " user and the password as its value"));
    }

    private List<ClosedGate> leader() {
        return List.of(
                rejection(
                        Gate.RECONFIGURATION,
                        "The leader grants no session",
                        "cannot open a session on the leader " + LEADER
                                + ": {no session within 5s}. The request will be retried; if it keeps failing while the server"
                                + " is running, restart the server manually: after a reconfiguration, a leader may stop"
                                + " committing (ZOOKEEPER-4708)"),
                rejection(
                        Gate.RECONFIGURATION,
                        "NEWCONFIGNOQUORUM",
                        "too few voters of the new membership are in sync with the leader " + LEADER
                                + ": wait for more voters to sync, or repair those that are out of sync"),
                rejection(
                        Gate.RECONFIGURATION,
                        "RECONFIGINPROGRESS",
                        "another reconfiguration is in progress; the request will be retried. If it keeps failing, restart the"
                                + " leader " + LEADER),
                rejection(
                        Gate.RECONFIGURATION,
                        "RECONFIGDISABLED",
                        "the leader " + LEADER
                                + " is running with reconfigEnabled=false: restart it with the configuration that"
                                + " ensembled generated"),
                rejection(
                        Gate.RECONFIGURATION,
                        "NOAUTH",
                        "the leader " + LEADER
                                + " does not accept the super user's password: restart it manually so that"
                                + " it reads the current digest"),
                rejection(
                        Gate.RECONFIGURATION,
                        "BADARGUMENTS",
                        "the leader " + LEADER + " rejected the new membership as invalid: see its log for the reason"),
                rejection(
                        Gate.RECONFIGURATION,
                        "UNIMPLEMENTED",
                        "the leader " + LEADER + " is running in standalone mode: set standaloneEnabled=false"));
    }

    private List<ClosedGate> snapshot() {
        return List.of(
                snapshot("No password", "no super user password is available"),
                snapshot(
                        "Nothing is listening",
                        "no AdminServer is listening: set admin.enableServer to true" + OR_WITHOUT_SNAPSHOT),
                snapshot(
                        "No zxid",
                        "the server is not serving, or its version does not support the snapshot command: wait"
                                + OR_WITHOUT_SNAPSHOT),
                snapshot(
                        "401 or 403",
                        "the server does not accept the super user's password: restore the Secret that its digest was"
                                + " generated from" + OR_WITHOUT_SNAPSHOT),
                snapshot(
                        "404",
                        "the AdminServer has no such command URL: set admin.enableServer to true and admin.commandURL to"
                                + " /commands" + OR_WITHOUT_SNAPSHOT),
                snapshot("429", "the server is rate-limiting snapshots; the request will be retried"),
                snapshot(
                        "503",
                        "the snapshot command is disabled: set admin.snapshot.enabled to true" + OR_WITHOUT_SNAPSHOT),
                snapshot(
                        "Another status",
                        "the server responded with HTTP status {500}: see its log for the reason, and check its disk"
                                + " space"));
    }

    private ClosedGate snapshot(String title, String reason) {
        return rejection(Gate.SNAPSHOT, title, ADMIN_SERVER + "{}" + reason);
    }

    private List<ClosedGate> eviction() {
        return List.of(
                rejection(
                        Gate.BUDGET,
                        "The Eviction API rejects the request",
                        "{Cannot evict pod as it would violate the pod's disruption budget. The disruption budget team"
                                + " needs 3 healthy pods and has 3 currently}"),
                rejection(
                        Gate.EVICTION_REFUSED,
                        "An admission webhook rejects the eviction",
                        "{admission webhook \"evictions.example.com\" denied the request: change freeze}"),
                rejection(Gate.REFUSED_BY_API, "The daemon may not evict", "{pods \"kafka-1\" is forbidden}"));
    }

    private List<ClosedGate> localMode() {
        return List.of(
                rejection(
                        Gate.BUDGET, "A budget in local mode", "disruption budget {kafka-budget} allows no disruption"),
                rejection(
                        Gate.VERSION,
                        "A version that local mode does not support",
                        "local mode supports only ZooKeeper {3.9.5 and 3.9.6}, not {3.8.6}: set version: {3.9.6}, or use a cluster"),
                rejection(
                        Gate.PLATFORM,
                        "A step that local mode does not support",
                        "the local platform does not support this step: {expand data-kafka-0}"));
    }

    private ClosedGate rejection(Gate gate, String title, String template) {
        return ClosedGate.fromStatus(
                title, false, BlockedCycle.blocked(Scene.of(3).targeting("new"), gate, reason(template)));
    }

    private String reason(String template) {
        for (String text : template.split("\\{[^}]*}", -1)) {
            assertThat(sources).as("the daemon source code").contains(text.replace("\"", "\\\""));
        }
        return template.replaceAll("[{}]", "");
    }

    /** Returns the daemon's source code, with concatenated string literals joined. */
    private static String sources() {
        try (Stream<Path> files = Files.walk(Golden.projectRoot().resolve("src/main/java"))) {
            return files.filter(file -> file.toString().endsWith(".java"))
                    .map(PlatformMessages::read)
                    .collect(Collectors.joining())
                    .replaceAll("\"\\s*\\+ \"", "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
