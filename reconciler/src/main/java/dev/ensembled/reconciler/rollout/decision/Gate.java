package dev.ensembled.reconciler.rollout.decision;

import static dev.ensembled.reconciler.rollout.decision.WaitsFor.CONTROLLERS;
import static dev.ensembled.reconciler.rollout.decision.WaitsFor.PEOPLE;
import static dev.ensembled.reconciler.rollout.decision.WaitsFor.SERVERS;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The conditions that can block a rollout. While a gate is closed, the steps that it guards are not taken, and its name
 * appears in the status, events, log, health endpoints and web UI. The CLI and the web UI also show when it opens and
 * what to do, using the text from docs/stalled.md.
 */
public enum Gate {
    // The spec and its objects
    EDITED_SPEC(
            CONTROLLERS,
            "the Git source has put the accepted spec back.",
            "nothing. Push the change instead. If ensembled has no Git source any more, hand the ensemble over."),
    REFUSED(
            PEOPLE,
            "the spec no longer asks for it.",
            "restore the previous value, or allow it with spec.allow where that is possible; change the spec "
                    + "as the reason says."),
    REVISION(SERVERS, "the controller has computed it, usually within a second.", ""),
    DRIFT_CONFLICT(
            PEOPLE, "the fields stay as they were applied.", "let one manager own the fields that the reason names."),
    VOLUME_GROWTH(
            CONTROLLERS,
            "the file system has grown.",
            "if it stalls: the PVC's message is in the reason. Repair the storage, or push the previous"
                    + " size; the PVCs keep requesting more, and nothing else is blocked. ensembled does not keep a"
                    + " server down for storage that grows only while no pod uses the volume: do that by hand."),
    FOREIGN_OBJECT(
            PEOPLE,
            "",
            "for an adoption, run the commands in the reason, and delete none of the objects. Otherwise "
                    + "rename the new ensemble, or delete the object if nothing needs it."),
    IMMUTABLE_FIELD(PEOPLE, "", "restore the previous value."),
    REFUSED_BY_API(PEOPLE, "", "its message is in the reason; correct what it names."),
    CYCLE_FAILED(
            CONTROLLERS,
            "a cycle succeeds.",
            "repair what the reason names, if it does not end by itself. An unexpected error is a defect of ensembled: report it with the"
                    + " archive that ensembled report writes."),
    CERTIFICATE(
            PEOPLE,
            "the Secret that the reason names has a certificate that servers can use.",
            "correct what the reason names, in that Secret or in the Certificate of cert-manager that writes it."),
    PLAIN_CLIENTS(PEOPLE, "no client has a session at port 2181.", "move these clients to the port with TLS."),
    USERS(PEOPLE, "the Secret that the reason names has a usable password for each user.", "correct that Secret."),
    VERSION(PEOPLE, "", "change the spec, or use a cluster."),
    PLATFORM(PEOPLE, "", "use a cluster."),
    // The health of the ensemble
    UNKNOWN_MEMBER(
            SERVERS,
            "the server can be read again.",
            "if it stalls: repair the node or the network; a push does not help. If the server closes "
                    + "connections without a response, its connections are used up. If a node is dead, "
                    + "confirm that it is off, and give it the out-of-service taint, which releases its pods."),
    MEMBER_HUNG(
            SERVERS,
            "the server answers again, or has been restarted.",
            "wait for the restart at the time in the reason, or run the command in the reason. If it stalls, the "
                    + "reason says why ensembled does not restart the server."),
    MEMBER_DOWN(SERVERS, "the member is back.", ""),
    ONE_LEADER(SERVERS, "an election or a synchronization has ended.", ""),
    CONFIG_VERSION(SERVERS, "the members that are behind have received the newest one.", ""),
    MEMBER_ROLE(SERVERS, "the server has taken its role.", "if it stalls: delete its pod."),
    DATA_LOST(
            PEOPLE,
            "enough members have their data again.",
            "restore the volumes or their nodes if they still exist. Otherwise recover from a surviving member, or restore the newest backup, which loses every later write."),
    DATA_BEHIND(
            PEOPLE,
            "the member has that data again, or you have accepted the loss.",
            "restart no server, and recover the newer data. If no copy of it exists, accept the loss with the command in the reason."),
    SANITY_TEST(SERVERS, "the test has passed.", "if it stalls: correct the error that the reason names."),
    SETTLE(SERVERS, "that time has passed.", ""),
    // A member that does not come back
    MEMBER_UNSCHEDULABLE(
            PEOPLE,
            "",
            "read the scheduler's message in the reason; add a node, or push another placement or other "
                    + "resources. If the volume is bound to a node that will not come back, and the other voters serve and are a quorum, delete its PVC, then the pod."),
    MEMBER_IMAGE(PEOPLE, "", "push an image that exists, or a pull secret in podTemplate."),
    MEMBER_VOLUME(
            PEOPLE,
            "",
            "the pod's events are in the reason; repair the storage. If the volume is gone for good, run the command in the reason."),
    MEMBER_VOLUME_OWNER(
            PEOPLE, "", "change the volume's owner on the storage system, or push the init container in the reason."),
    MEMBER_NOT_STARTING(PEOPLE, "", "the reason has the error from Kubernetes; fix it."),
    MEMBER_CRASHING(PEOPLE, "", "the errors in its last output are in the reason; follow its advice."),
    MEMBER_OUT_OF_MEMORY(
            PEOPLE,
            "",
            "if the heap is full (OutOfMemory): raise spec.jvm.heap and push; members that crashed get it "
                    + "first, without waiting for the others."),
    MEMBER_MAX_BUFFER(PEOPLE, "", "push the larger -Djute.maxbuffer that the reason names, in spec.jvm.options."),
    MEMBER_LOG_ZEROS(
            PEOPLE,
            "",
            "make sure that all other members with data are running, then move the file aside with the command in the reason."),
    MEMBER_EPOCH(
            PEOPLE, "", "move its data aside with the command in the reason; it then joins again as a new member."),
    MEMBER_NOT_LISTENING(PEOPLE, "", "read the server's log."),
    MEMBER_NOT_SERVING(
            PEOPLE, "", "look for a configuration that its peers do not share, or a network problem between them."),
    MEMBER_NOT_READY(PEOPLE, "", "look for a readiness gate or a sidecar that is not ready."),
    MEMBER_MISSING(
            PEOPLE,
            "",
            "the message from the StatefulSet's events is in the reason; remove the restriction, or push a spec that meets it."),
    MEMBER_DATA(
            PEOPLE,
            "",
            "follow the advice in the reason. During the bootstrap, a disk that is another server's or unreadable is "
                    + "never overwritten: delete its PVC, then the pod."),
    RESTORE(
            PEOPLE,
            "the backup is on the volumes.",
            "repair what the reason names; the restore continues automatically."),
    STOP(
            SERVERS,
            "all pods have ended; for a pod template, when the servers run again.",
            "if it stalls: repair or delete the node that the reason names."),
    // The membership
    RECONFIGURATION_QUORUM(SERVERS, "more servers are in sync.", ""),
    RECONFIGURATION(
            PEOPLE,
            "",
            "follow the advice in the reason. A leader that commits nothing (ZOOKEEPER-4708) is replaced by ensembled if "
                    + "the other running members can elect one of theirs; otherwise the reason of the stall names the "
                    + "pod to delete."),
    CHROOT(PEOPLE, "", "repair what the reason names, or remove the path from spec.chroots."),
    // The next restart
    EFFECTIVE_STATE(
            PEOPLE,
            "",
            "its image has another version than its tag says: correct version or image. Or something else "
                    + "sets its configuration."),
    SNAPSHOT(
            PEOPLE,
            "",
            "repair it, let the daemon reach its port (8080, or admin.serverPort) through every "
                    + "NetworkPolicy, or set admin.enableServer: false to go without."),
    BACKUP(
            PEOPLE,
            "that backup is in its destination.",
            "repair what the reason names, or remove spec.backup to go ahead without one."),
    PAUSED(
            PEOPLE,
            "",
            "if the spec pauses it, push paused: false. If the annotation does, use ensembled resume, or the "
                    + "command in the reason."),
    WINDOW(PEOPLE, "the next one opens, or you ask to go ahead.", ""),
    APPROVAL(PEOPLE, "", "give it with the command in the reason."),
    SOAK(PEOPLE, "that time has passed; or push a revert.", ""),
    DNS(
            CONTROLLERS,
            "the names of all servers resolve again.",
            "if it lasts: repair the DNS of the cluster, usually CoreDNS in the namespace kube-system; a push does not help."),
    QUORUM(SERVERS, "more voters serve.", "with two voters, where it never opens: change spec.voters."),
    BUDGET(CONTROLLERS, "a budget allows a disruption again.", "if several cover the pod: delete all but one."),
    EVICTION_REFUSED(PEOPLE, "", "its message is in the reason."),
    VOLUME_REPLACEMENT(
            PEOPLE,
            "",
            "the reason has the command that keeps the old volumes. With fewer than three voters, raise "
                    + "spec.voters to 3 first, or restore the previous storage in the spec."),
    // A replacement that does not wait for the health of the ensemble
    REPLACEMENT_SERVES(SERVERS, "it reports that, or its process ends.", ""),
    REPLACEMENT_PROBE(SERVERS, "its readiness probe fails.", ""),
    REPLACEMENT_EVIDENCE(SERVERS, "they have agreed for that long (why).", ""),
    REPLACEMENT_PAUSED(PEOPLE, "", "end the pause, as for paused."),
    REPLACEMENT_BLIND(SERVERS, "it can be read, or this member's progress deadline has passed.", ""),
    REPLACEMENT_QUORUM(
            SERVERS,
            "the others serve without it, or its progress deadline has passed.",
            "set the persistentVolumeReclaimPolicy of its volume to Retain and back up the data, then delete "
                    + "the pod."),
    REPLACEMENT_SANITY_TEST(SERVERS, "that member is back and passes, or another revision is pushed.", ""),
    // The removal of a member that lost its data
    LOSS_PAUSED(PEOPLE, "", "end the pause, as for paused."),
    LOSS_BLIND(SERVERS, "it can be read.", ""),
    LOSS_QUORUM(SERVERS, "more voters serve.", "");

    private final WaitsFor waitsFor;
    private final String opensWhen;
    private final String whatToDo;

    Gate(WaitsFor waitsFor, String opensWhen, String whatToDo) {
        this.waitsFor = waitsFor;
        this.opensWhen = opensWhen;
        this.whatToDo = whatToDo;
    }

    /** The gate with this name; empty if there is none. */
    public static Optional<Gate> named(String name) {
        return Arrays.stream(values())
                .filter(gate -> gate.toString().equals(name))
                .findFirst();
    }

    /** Whether the gate reports a problem of a single member. */
    public boolean isAboutMember() {
        return switch (this) {
            case MEMBER_HUNG,
                    MEMBER_DOWN,
                    MEMBER_ROLE,
                    MEMBER_UNSCHEDULABLE,
                    MEMBER_IMAGE,
                    MEMBER_VOLUME,
                    MEMBER_VOLUME_OWNER,
                    MEMBER_NOT_STARTING,
                    MEMBER_CRASHING,
                    MEMBER_OUT_OF_MEMORY,
                    MEMBER_MAX_BUFFER,
                    MEMBER_LOG_ZEROS,
                    MEMBER_EPOCH,
                    MEMBER_NOT_LISTENING,
                    MEMBER_NOT_SERVING,
                    MEMBER_NOT_READY,
                    MEMBER_MISSING,
                    MEMBER_DATA -> true;
            default -> false;
        };
    }

    /** What opens the gate, which determines how often it is checked again. */
    public WaitsFor waitsFor() {
        return waitsFor;
    }

    /** Completes the sentence "Opens when"; empty if only a user's action opens the gate. */
    public Optional<String> opensWhen() {
        return Optional.of(opensWhen).filter(sentence -> !sentence.isEmpty());
    }

    /** The advice for the user; empty if there is nothing to do. */
    public Optional<String> whatToDo() {
        return Optional.of(whatToDo).filter(sentence -> !sentence.isEmpty());
    }

    /** The gate's documentation section, as a path relative to the repository root. */
    public String docs() {
        return "docs/stalled.md#" + this;
    }

    /** The name in kebab-case, as in {@code status.rollout.gate}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
