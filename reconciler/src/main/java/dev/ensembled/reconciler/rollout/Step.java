package dev.ensembled.reconciler.rollout;

import static java.util.stream.Collectors.joining;

import dev.ensembled.reconciler.observed.Instance;
import dev.ensembled.reconciler.observed.Instance.StartPermit;
import dev.ensembled.reconciler.observed.Member.HostPort;
import dev.ensembled.reconciler.observed.Membership;
import dev.ensembled.reconciler.observed.ObjectState;
import dev.ensembled.reconciler.observed.ObjectState.State;
import dev.ensembled.reconciler.observed.ObjectVersion;
import dev.ensembled.reconciler.observed.Observed;
import dev.ensembled.reconciler.observed.Observed.Replicas;
import dev.ensembled.reconciler.observed.Revision;
import dev.ensembled.reconciler.observed.Volume;
import dev.ensembled.reconciler.plan.RestartReason;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.Memory;
import dev.ensembled.reconciler.spec.model.FailedSanityTest;
import dev.ensembled.reconciler.spec.model.RestoreSource;
import dev.ensembled.reconciler.spec.model.RollbackStatus;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One action of the daemon, dispatched by a {@link Visitor}. Rules are those of docs/invariants.md.
 */
public sealed interface Step {

    StepKind kind();

    /** Describes for people what is done, and to what. */
    String describe();

    /** Tells this step from others, when it is decided again after a rejection. */
    default String key() {
        return rebalances() ? Rebalancing.STEP_KEY : describe();
    }

    /** Whether a rejection of the step blocks the spec. Other rejections are only mentioned in a reason. */
    default boolean isRequired() {
        return !rebalances();
    }

    /** Whether the step only moves a voter to a better node. */
    default boolean rebalances() {
        return reasons().contains(RestartReason.REBALANCE);
    }

    /** The id of the member that the step is about; empty if it is about several members or none. */
    default Optional<Integer> affectedMember() {
        return Optional.empty();
    }

    /** The objects that the step applies; empty if it applies none. */
    default List<ObjectState> objects() {
        return List.of();
    }

    /** Why the step restarts a member; empty if it restarts none. */
    default List<RestartReason> reasons() {
        return List.of();
    }

    /** The status after the step was taken, with what later decisions have to know of it. */
    default EnsembleStatus recordIn(EnsembleStatus status, Observed observed) {
        return status;
    }

    /** Whether the step only repeats, after an election, a test that the same servers have passed. */
    default boolean repeatsTestIn(EnsembleStatus status) {
        return false;
    }

    /** What to remember if a server failed the step; empty for a step that tests no server. */
    default Optional<FailedSanityTest> failure(EnsembleStatus before, boolean ofWriter, boolean refused, Instant now) {
        return Optional.empty();
    }

    /** Calls the method of the visitor for whoever takes this step. */
    <T> T accept(Visitor<T> visitor);

    /** Who takes a step. A new step does not compile until it is of one of these types, or every visitor handles it. */
    interface Visitor<T> {
        T visit(OfPlatform step);

        T visit(OfStatus step);

        T visit(RunSanityTest step);

        T visit(BackUp step);

        T visit(CheckBackup step);

        T visit(FillVolumes step);
    }

    /** A step that changes nothing but the status. */
    sealed interface OfStatus extends Step {
        @Override
        EnsembleStatus recordIn(EnsembleStatus status, Observed observed);

        @Override
        default <T> T accept(Visitor<T> visitor) {
            return visitor.visit(this);
        }
    }

    /** A step that a platform takes. */
    sealed interface OfPlatform extends Step {
        /** Calls the method of the visitor for this kind of step. */
        <T, X extends Exception> T accept(PlatformVisitor<T, X> visitor) throws X;

        @Override
        default <T> T accept(Visitor<T> visitor) {
            return visitor.visit(this);
        }
    }

    /**
     * What a platform does for each of its steps. A new one does not compile until every platform handles it.
     *
     * @param <X> what the methods may throw; {@link RuntimeException} if they throw nothing else
     */
    interface PlatformVisitor<T, X extends Exception> {
        T visit(Apply step) throws X;

        T visit(Withdraw step) throws X;

        T visit(PermitStart step) throws X;

        T visit(Reconfigure step) throws X;

        T visit(ScaleDown step) throws X;

        T visit(Expand step) throws X;

        T visit(RecreateStatefulSet step) throws X;

        T visit(Snapshot step) throws X;

        T visit(CreateChroot step) throws X;

        T visit(Restart step) throws X;

        T visit(Replace step) throws X;

        T visit(ReplaceVolumes step) throws X;

        T visit(Rebuild step) throws X;

        T visit(CreatePod step) throws X;
    }

    /** A step that is about one member. */
    sealed interface OfMember extends OfPlatform {
        int member();

        @Override
        default Optional<Integer> affectedMember() {
            return Optional.of(member());
        }
    }

    /**
     * Apply these objects, and delete those of them that are surplus. Stops no server. An object that is rejected keeps only those from
     * being applied that need it.
     *
     * @param replicas the minimum number of replicas, from member 1 on; replicas that exist are kept
     * @param tolerated how many members may be unavailable at once by the committed membership
     * @param releases whether the pod template becomes what the spec asks for (rule 14); otherwise an existing one stays as it is
     */
    record Apply(List<ObjectState> objects, int replicas, int tolerated, boolean releases) implements OfPlatform {
        public Apply {
            objects = List.copyOf(objects);
        }

        @Override
        public <T, X extends Exception> T accept(PlatformVisitor<T, X> visitor) throws X {
            return visitor.visit(this);
        }

        @Override
        public StepKind kind() {
            return StepKind.ApplyingObjects;
        }

        @Override
        public EnsembleStatus recordIn(EnsembleStatus status, Observed observed) {
            long repairs = objects.stream()
                    .filter(object -> object.state() == State.DRIFTED)
                    .count();
            return repairs == 0 ? status : status.withMoreDriftRepairs(repairs);
        }

        @Override
        public String describe() {
            return Stream.of(labels("apply ", false), labels("delete ", true))
                    .flatMap(Optional::stream)
                    .collect(joining("; "));
        }

        /** A StatefulSet that is rejected for its new pod template can still be written with the present one. */
        @Override
        public String key() {
            return releases ? describe() + ", with the pod template" : describe();
        }

        private Optional<String> labels(String verb, boolean surplus) {
            return objects.stream()
                    .filter(object -> (object.state() == State.SURPLUS) == surplus)
                    .map(ObjectState::label)
                    .reduce((all, label) -> all + ", " + label)
                    .map(verb::concat);
        }
    }

    /**
     * Return the pod template to a former revision, so that an instance that is lost comes back on that one (rule 14). Stops no server.
     *
     * @param observed the version in which the object with the pod template was observed
     */
    record Withdraw(Revision to, ObjectVersion observed) implements OfPlatform {
        @Override
        public <T, X extends Exception> T accept(PlatformVisitor<T, X> visitor) throws X {
            return visitor.visit(this);
        }

        @Override
        public StepKind kind() {
            return StepKind.WithdrawingRevision;
        }

        @Override
        public String describe() {
            return "return the pod template to the tested revision " + to.id();
        }
    }

    /**
     * Record that the ensemble is about to be bootstrapped, before anything of it exists: only with this record may a
     * server begin with an empty database (rule 10). Changes nothing but the status.
     */
    record Bootstrap(int voters, int observers) implements OfStatus {
        @Override
        public StepKind kind() {
            return StepKind.Bootstrapping;
        }

        @Override
        public EnsembleStatus recordIn(EnsembleStatus status, Observed observed) {
            return status.withMemory(
                    status.memory().restoring(null).withChroots(List.of()).bootstrapping(voters, observers));
        }

        @Override
        public String describe() {
            return "bootstrap the ensemble (voters: " + voters + ", observers: " + observers + ")";
        }
    }

    /**
     * Permit an instance to start a server that has no data of its own, or restored data (rule 10).
     *
     * @param membership with which the server starts: the bootstrap membership; or the committed one, of which it is
     *     not a member and to which it adds itself as an observer
     */
    record PermitStart(int member, Instance instance, StartPermit permit, Membership membership) implements OfMember {
        @Override
        public <T, X extends Exception> T accept(PlatformVisitor<T, X> visitor) throws X {
            return visitor.visit(this);
        }

        @Override
        public StepKind kind() {
            return StepKind.PermittingStart;
        }

        @Override
        public String describe() {
            return "permit member " + member + " to start "
                    + switch (permit) {
                        case BOOTSTRAP -> "as a bootstrap member";
                        case JOIN -> "as a learner";
                        case RESTORE -> "with its restored data";
                    };
        }
    }

    /**
     * Change the committed membership by one member, or the way in which votes are counted (rule 8), or where clients connect. Does nothing if
     * the committed membership is no longer {@code from}.
     *
     * @param leader the server that gets the request: a leader answers whether the change was committed
     */
    record Reconfigure(MembershipChange change, int member, Membership from, Membership to, HostPort leader)
            implements OfPlatform {
        @Override
        public <T, X extends Exception> T accept(PlatformVisitor<T, X> visitor) throws X {
            return visitor.visit(this);
        }

        @Override
        public Optional<Integer> affectedMember() {
            return change.isOfAll() ? Optional.empty() : Optional.of(member);
        }

        @Override
        public StepKind kind() {
            return StepKind.ReconfiguringMembership;
        }

        @Override
        public String describe() {
            return change.describe(member, to);
        }
    }

    /**
     * End the instances of replicas that are neither wanted nor members any more. Their volumes stay. Does nothing if
     * the number of replicas is no longer the observed one.
     *
     * @param replicas how many replicas remain, from member 1 on
     */
    record ScaleDown(Replicas observed, int replicas, List<Integer> members) implements OfPlatform {
        public ScaleDown {
            members = List.copyOf(members);
        }

        @Override
        public <T, X extends Exception> T accept(PlatformVisitor<T, X> visitor) throws X {
            return visitor.visit(this);
        }

        @Override
        public Optional<Integer> affectedMember() {
            return members.size() == 1 ? Optional.of(members.get(0)) : Optional.empty();
        }

        @Override
        public StepKind kind() {
            return StepKind.ScalingDown;
        }

        @Override
        public String describe() {
            if (members.isEmpty() && replicas == 0) {
                return "stop all servers for the restore";
            }
            return "scale down " + (members.size() == 1 ? "member " : "members ")
                    + String.join(", ", members.stream().map(String::valueOf).toList());
        }
    }

    /** End all servers, and record that they stay stopped. For a platform, this is a scale-down that keeps all volumes. */
    record StopServers(Replicas observed) implements OfPlatform {
        @Override
        public <T, X extends Exception> T accept(PlatformVisitor<T, X> visitor) throws X {
            return visitor.visit(new ScaleDown(observed, 0, List.of()));
        }

        @Override
        public StepKind kind() {
            return StepKind.StoppingServers;
        }

        @Override
        public EnsembleStatus recordIn(EnsembleStatus status, Observed seen) {
            return status.stopped(true);
        }

        @Override
        public String describe() {
            return "stop all servers: an outage until spec.stopped is removed";
        }
    }

    /** Record that an ensemble without servers stays so, or that its servers may start again. Changes nothing but the status. */
    record RecordStop(boolean stopped) implements OfStatus {
        @Override
        public StepKind kind() {
            return stopped ? StepKind.KeepingStopped : StepKind.StartingServers;
        }

        @Override
        public EnsembleStatus recordIn(EnsembleStatus status, Observed observed) {
            return status.stopped(stopped);
        }

        @Override
        public String describe() {
            return stopped ? "start no server until spec.stopped is removed" : "start all servers";
        }
    }

    /** Expand a volume. Stops no server. */
    record Expand(Volume volume, long bytes) implements OfPlatform {
        @Override
        public <T, X extends Exception> T accept(PlatformVisitor<T, X> visitor) throws X {
            return visitor.visit(this);
        }

        @Override
        public Optional<Integer> affectedMember() {
            return Optional.of(volume.member());
        }

        @Override
        public StepKind kind() {
            return StepKind.ExpandingVolume;
        }

        @Override
        public String describe() {
            return "expand " + volume.claim() + " to " + bytes + " bytes";
        }
    }

    /**
     * Delete and create the StatefulSet around its running pods, since its volumeClaimTemplates are immutable.
     *
     * @param replicas the minimum number of its replicas, also if the StatefulSet was deleted meanwhile
     * @param observed the version in which the StatefulSet was observed
     */
    record RecreateStatefulSet(int replicas, ObjectVersion observed) implements OfPlatform {
        @Override
        public <T, X extends Exception> T accept(PlatformVisitor<T, X> visitor) throws X {
            return visitor.visit(this);
        }

        @Override
        public StepKind kind() {
            return StepKind.RecreatingStatefulSet;
        }

        @Override
        public String describe() {
            return "recreate the StatefulSet around its running pods";
        }
    }

    /** Make a server write a snapshot of its data, before an upgrade. */
    record Snapshot(int member, HostPort server, String version) implements OfMember {
        @Override
        public <T, X extends Exception> T accept(PlatformVisitor<T, X> visitor) throws X {
            return visitor.visit(this);
        }

        @Override
        public StepKind kind() {
            return StepKind.TakingSnapshot;
        }

        @Override
        public EnsembleStatus recordIn(EnsembleStatus status, Observed observed) {
            return status.withMemory(status.memory().snapshotTakenFor(version));
        }

        @Override
        public String describe() {
            return "take a snapshot of member " + member + " before the upgrade to " + version;
        }
    }

    /** Create a znode for clients, and its parents, unless they exist. */
    record CreateChroot(String path, HostPort leader) implements OfPlatform {
        @Override
        public <T, X extends Exception> T accept(PlatformVisitor<T, X> visitor) throws X {
            return visitor.visit(this);
        }

        @Override
        public StepKind kind() {
            return StepKind.CreatingChroot;
        }

        @Override
        public EnsembleStatus recordIn(EnsembleStatus status, Observed observed) {
            Stream<String> created = Stream.concat(status.memory().chroots().stream(), Stream.of(path));
            return status.withMemory(
                    status.memory().withChroots(created.distinct().sorted().toList()));
        }

        @Override
        public String describe() {
            return "create the chroot " + path + " unless it exists";
        }
    }

    /** Evict a member that may be serving, through the Eviction API; it comes back at the wanted revision. */
    record Restart(int member, Instance instance, boolean leader, List<RestartReason> reasons) implements OfMember {
        public Restart {
            reasons = List.copyOf(reasons);
        }

        @Override
        public <T, X extends Exception> T accept(PlatformVisitor<T, X> visitor) throws X {
            return visitor.visit(this);
        }

        @Override
        public StepKind kind() {
            return StepKind.RestartingMember;
        }

        @Override
        public String describe() {
            return "restart member " + member + (leader ? " (leader)" : "");
        }
    }

    /**
     * Do for one member what the StatefulSet controller would do: delete its pod if that has ended for good, and create its missing PVCs and
     * its missing pod from the StatefulSet. Stops no server.
     *
     * @param instance the pod that has ended or lacks a PVC; empty if the pod is missing
     */
    record CreatePod(int member, Optional<Instance> instance) implements OfMember {

        @Override
        public <T, X extends Exception> T accept(PlatformVisitor<T, X> visitor) throws X {
            return visitor.visit(this);
        }

        @Override
        public StepKind kind() {
            return StepKind.CreatingPod;
        }

        @Override
        public String describe() {
            return "create the pod and the PVCs of member " + member;
        }

        @Override
        public boolean isRequired() {
            return false;
        }
    }

    /** Delete an instance in which no server serves, so that it comes back at the wanted revision. */
    record Replace(int member, Instance instance, List<RestartReason> reasons) implements OfMember {
        public Replace {
            reasons = List.copyOf(reasons);
        }

        @Override
        public <T, X extends Exception> T accept(PlatformVisitor<T, X> visitor) throws X {
            return visitor.visit(this);
        }

        @Override
        public StepKind kind() {
            return StepKind.ReplacingMember;
        }

        @Override
        public String describe() {
            return "replace member " + member + ", which is not serving";
        }
    }

    /**
     * Evict a member and delete its claims, so that it comes back with other volumes and without data. Kubernetes keeps the claims
     * until the pod is gone.
     *
     * @param due the claims of all members that are replaced by and by
     * @param retained those of them whose volumes must outlive them, unless the deletion policy is Delete (rule 9)
     */
    record ReplaceVolumes(
            int member,
            Instance instance,
            boolean leader,
            List<String> due,
            List<String> retained,
            List<RestartReason> reasons)
            implements OfMember {
        public ReplaceVolumes {
            due = List.copyOf(due);
            retained = List.copyOf(retained);
            reasons = List.copyOf(reasons);
        }

        @Override
        public <T, X extends Exception> T accept(PlatformVisitor<T, X> visitor) throws X {
            return visitor.visit(this);
        }

        @Override
        public StepKind kind() {
            return StepKind.ReplacingVolumes;
        }

        @Override
        public String describe() {
            return "replace the volumes of member " + member + (leader ? " (leader)" : "");
        }
    }

    /**
     * Delete the claims and the unscheduled pod of a member whose volumes were on a deleted node, so that it comes back on another node without
     * data.
     *
     * @param lost the claims whose volumes were on that node
     * @param intact its other claims: a snapshot is of no use without its transaction log, nor the log without the snapshot
     */
    record Rebuild(int member, Instance instance, String node, List<String> lost, List<String> intact)
            implements OfMember {
        public Rebuild {
            lost = List.copyOf(lost);
            intact = List.copyOf(intact);
        }

        @Override
        public <T, X extends Exception> T accept(PlatformVisitor<T, X> visitor) throws X {
            return visitor.visit(this);
        }

        @Override
        public StepKind kind() {
            return StepKind.ReplacingVolumes;
        }

        @Override
        public String describe() {
            return "replace the volumes of member " + member + ", whose node " + node + " is gone";
        }
    }

    /**
     * The sanity test: write through one server, sync and read the value back through another.
     *
     * @param fingerprint identifies the instances, the configuration and the epoch for which a success holds
     */
    record RunSanityTest(int writer, int reader, String fingerprint) implements Step {
        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.visit(this);
        }

        @Override
        public Optional<FailedSanityTest> failure(
                EnsembleStatus before, boolean ofWriter, boolean refused, Instant now) {
            return Optional.of(
                    FailingSanityTest.recordFailure(before, fingerprint, ofWriter ? writer : reader, refused, now));
        }

        @Override
        public boolean repeatsTestIn(EnsembleStatus status) {
            return Fingerprint.parse(fingerprint).hasSameServers(Fingerprint.parse(status.sanityTested()));
        }

        @Override
        public StepKind kind() {
            return StepKind.RunningSanityTest;
        }

        @Override
        public EnsembleStatus recordIn(EnsembleStatus status, Observed observed) {
            return FailingSanityTest.recordSuccess(status, fingerprint, observed);
        }

        @Override
        public String describe() {
            return "sanity test: write through member " + writer + ", read back through member " + reader;
        }
    }

    /**
     * Make a backup. It goes on after this step, beside the servers.
     *
     * @param upgrade the version before whose upgrade it is made; empty if it is made for another reason
     * @param request the request that asked for it; empty if none did
     * @param rollback the backup to which the ensemble is about to be rolled back; empty if it is made for another reason
     * @param stop the generation of the spec that is about to stop the ensemble; empty if it is made for another reason
     */
    record BackUp(Optional<String> upgrade, Optional<String> request, Optional<String> rollback, Optional<Long> stop)
            implements Step {
        public BackUp(Optional<String> upgrade, Optional<String> request) {
            this(upgrade, request, Optional.empty(), Optional.empty());
        }

        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.visit(this);
        }

        @Override
        public StepKind kind() {
            return StepKind.BackingUp;
        }

        @Override
        public String describe() {
            return "back up the data"
                    + upgrade.map(version -> " before the upgrade to " + version)
                            .or(() -> rollback.map(backup -> " before the rollback to " + backup))
                            .or(() -> stop.map(generation -> " before the stop"))
                            .orElse("");
        }
    }

    /** Record that a request for a rollback is accepted, or why it is not. Changes nothing but the status. */
    record AnswerRollback(RollbackStatus answer) implements OfStatus {
        @Override
        public StepKind kind() {
            return answer.inProgress() ? StepKind.AcceptingRollback : StepKind.RejectingRollback;
        }

        @Override
        public EnsembleStatus recordIn(EnsembleStatus status, Observed observed) {
            return status.withMemory(status.memory().answered(answer));
        }

        @Override
        public String describe() {
            return answer.inProgress()
                    ? "prepare the rollback to the backup " + answer.to().backup()
                    : "reject the rollback: " + answer.failure();
        }
    }

    /**
     * Read a backup or the data of a member, to learn whether it can be restored. It goes on after this step, and writes no volume.
     *
     * @param servers whose volumes must be within reach; none while servers still use them
     */
    record CheckBackup(RestoreSource from, Set<Integer> servers) implements Step {
        public CheckBackup {
            servers = Set.copyOf(servers);
        }

        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.visit(this);
        }

        @Override
        public StepKind kind() {
            return StepKind.CheckingBackup;
        }

        @Override
        public String describe() {
            return "check " + from.describe();
        }
    }

    /**
     * Record that a restore or rollback ends before it has written a volume. Changes nothing but the status.
     *
     * @param request of a person to cancel it; empty if it ends for another reason
     */
    record CancelRestore(Optional<String> request, String why) implements OfStatus {
        @Override
        public StepKind kind() {
            return StepKind.CancellingRestore;
        }

        @Override
        public EnsembleStatus recordIn(EnsembleStatus status, Observed observed) {
            Memory cancelled =
                    status.memory().restoring(null).untouched(false).rollingBack(rollback -> rollback.failed(why));
            return status.withMemory(request.map(cancelled::handledRestore).orElse(cancelled));
        }

        @Override
        public String describe() {
            return "cancel the restore: " + why;
        }
    }

    /**
     * Record that the restore can no longer be cancelled. The volumes are filled by a later cycle, which has read this record, so a daemon that
     * is killed in between leaves no written volume behind a restore that seems untouched. Changes nothing but the status.
     */
    record CommitRestore() implements OfStatus {
        @Override
        public StepKind kind() {
            return StepKind.CommittingRestore;
        }

        @Override
        public EnsembleStatus recordIn(EnsembleStatus status, Observed observed) {
            return status.withMemory(status.memory().untouched(false));
        }

        @Override
        public String describe() {
            return "record that the restore can no longer be cancelled";
        }
    }

    /**
     * Record that a backup is about to be restored: from then on no server runs until the volumes are filled. Changes nothing but the
     * status.
     *
     * @param request of a person; empty if the spec asks for it
     * @param undo the backup of the present data, in a rollback
     */
    record BeginRestore(RestoreSource from, Optional<String> request, Optional<String> undo) implements OfStatus {
        public BeginRestore(RestoreSource from, Optional<String> request) {
            this(from, request, Optional.empty());
        }

        @Override
        public StepKind kind() {
            return StepKind.BeginningRestore;
        }

        @Override
        public EnsembleStatus recordIn(EnsembleStatus status, Observed observed) {
            Memory before = status.memory();
            // The choice of another backup does not bring back a volume that was written.
            boolean untouched = before.restoreSource().isEmpty() ? request.isPresent() : before.canCancel();
            Memory restoring = before.restoring(from)
                    .untouched(untouched)
                    .rollingBack(rollback -> undo.map(rollback::undoneBy).orElse(rollback));
            return status.withMemory(request.map(restoring::handledRestore).orElse(restoring));
        }

        @Override
        public String describe() {
            return "restore " + from.describe();
        }
    }

    /**
     * Put a backup on all volumes of the ensemble. It goes on after this step, while no server runs.
     *
     * @param servers the ids of those that have volumes, or get some. One that is not in the membership may join later, and must not begin
     *     with the former data
     * @param epoch the lowest that the volumes may get; {@link Epochs#forData} raises it if the data is ahead of the status
     */
    record FillVolumes(RestoreSource from, Set<Integer> servers, Membership membership, long epoch) implements Step {
        public FillVolumes {
            servers = Set.copyOf(servers);
        }

        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.visit(this);
        }

        @Override
        public StepKind kind() {
            return StepKind.FillingVolumes;
        }

        /** The membership in the former data no longer holds. */
        @Override
        public EnsembleStatus recordIn(EnsembleStatus status, Observed observed) {
            return status.withMembership(
                    membership.voters(), membership.observers(), Long.toHexString(epoch << Integer.SIZE));
        }

        @Override
        public String describe() {
            return "put " + from.describe() + " on the volumes";
        }
    }

    /** Record that the volumes are filled, so that the servers may start with that data. Changes nothing but the status. */
    record EndRestore() implements OfStatus {
        @Override
        public StepKind kind() {
            return StepKind.EndingRestore;
        }

        /** The epoch on the volumes is recorded before any client can see it, so that the next restore goes above it. */
        @Override
        public EnsembleStatus recordIn(EnsembleStatus status, Observed observed) {
            long epoch = observed.backups().filling().epoch();
            if (epoch <= Epochs.known(status)) {
                return status.restored();
            }
            return status.withMembership(
                            Set.copyOf(status.voters()),
                            Set.copyOf(status.observers()),
                            Long.toHexString(epoch << Integer.SIZE))
                    .restored();
        }

        @Override
        public String describe() {
            return "start the servers with the restored data";
        }
    }
}
