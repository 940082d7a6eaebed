package dev.ensembled.reconciler.forecast;

import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.observed.Instance;
import dev.ensembled.reconciler.observed.Instance.StartPermit;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.observed.Member.HostPort;
import dev.ensembled.reconciler.observed.Membership;
import dev.ensembled.reconciler.observed.ObjectState;
import dev.ensembled.reconciler.observed.ObjectState.State;
import dev.ensembled.reconciler.observed.Observed;
import dev.ensembled.reconciler.observed.Observed.Replicas;
import dev.ensembled.reconciler.observed.Revision;
import dev.ensembled.reconciler.observed.Revisions;
import dev.ensembled.reconciler.observed.Revisions.Unreleased;
import dev.ensembled.reconciler.observed.Server;
import dev.ensembled.reconciler.observed.Volume;
import dev.ensembled.reconciler.observed.Volume.Origin;
import dev.ensembled.reconciler.rollout.decision.EnsembleStep;
import dev.ensembled.reconciler.rollout.decision.MemberStep;
import dev.ensembled.reconciler.rollout.decision.Step;
import dev.ensembled.reconciler.rollout.lifecycle.Stop;
import dev.ensembled.reconciler.rollout.situation.Situation;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.UnaryOperator;

/**
 * Computes the observation after a step has taken full effect: objects are applied, a new instance is ready, its server
 * serves, and the servers have elected a leader if necessary.
 *
 * <p>The election model, in which the voter with the highest id wins, is accurate only while all servers have the same
 * data. It affects the order of steps only when a leader has to leave.
 *
 * @param desiredRevision the revision that instances get once the spec's objects are applied
 * @param now the time of the effect
 */
record StepEffect(Observed observed, Desired desired, Revision desiredRevision, Instant now)
        implements Step.PlatformVisitor<Observed, RuntimeException> {

    /** An arbitrary port, because nothing connects to a forecast's servers. */
    private static final int CLIENT_PORT = 2181;

    @Override
    public Observed visit(EnsembleStep.Apply step) {
        int replicas = Math.max(step.replicas(), observed.replicas().count());
        Optional<Unreleased> unreleased = observed.revisions().unreleased();
        boolean keepsTemplate = unreleased.isPresent() && !step.releases();
        Revision target = observed.target().filter(present -> keepsTemplate).orElseGet(() -> TargetRevision.of(
                        desired, observed, desiredRevision)
                .now());
        List<ObjectState> objects = unreleased
                .filter(pending -> !keepsTemplate)
                .map(Unreleased::objects)
                .orElse(observed.objects());
        List<Member> members = new ArrayList<>(observed.members());
        for (int ordinal = 0; ordinal < replicas; ordinal++) {
            createInstance(members, desired.firstId() + ordinal, target);
        }
        Observed applied = observed.withObjects(applied(objects, step, !keepsTemplate))
                .withRevisions(new Revisions(
                        Optional.of(target),
                        unreleased.filter(pending -> keepsTemplate).map(pending -> withoutApplied(pending, step)),
                        Optional.empty()))
                .withReplicas(new Replicas(replicas, observed.replicas().version()));
        boolean starts =
                observed.status().expectsOutage() && observed.instances().isEmpty();
        return applied.withMembers(starts ? started(members) : members);
    }

    /** After a stop, the members start with their data. A new ensemble has no data, and is bootstrapped instead. */
    private List<Member> started(List<Member> created) {
        Situation situation = Situation.of(desired, observed, now);
        return situation.isBootstrapped()
                ? new Servers(desired, now).resume(created, Stop.membership(situation), observed.status())
                : created;
    }

    /** Removes the objects that this step has applied from the pending release, except for the workload. */
    private Unreleased withoutApplied(Unreleased pending, EnsembleStep.Apply step) {
        List<String> applied = step.objects().stream().map(ObjectState::label).toList();
        return new Unreleased(
                pending.revision(),
                pending.objects().stream()
                        .filter(object -> object.isWorkload() || !applied.contains(object.label()))
                        .toList());
    }

    @Override
    public Observed visit(EnsembleStep.Withdraw step) {
        List<ObjectState> objects = observed.objects().stream()
                .map(object -> object.isWorkload() ? inState(object, State.OUTDATED) : object)
                .toList();
        Unreleased pending = observed.revisions()
                .unreleased()
                .orElseGet(() -> new Unreleased(observed.target().orElse(desiredRevision), objects));
        return observed.withRevisions(new Revisions(Optional.of(step.to()), Optional.of(pending), Optional.empty()));
    }

    private List<ObjectState> applied(List<ObjectState> objects, EnsembleStep.Apply step, boolean isReleased) {
        boolean claimsGrow = isReleased
                && observed.volumes().stream()
                        .anyMatch(volume -> isKept(volume) && volume.requestedBytes() < bytes(volume));
        return objects.stream()
                .filter(object -> object.state() != State.SURPLUS)
                .map(object -> step.objects().contains(object)
                        ? inState(object, claimsGrow && isStatefulSet(object) ? State.LAGGING : State.CURRENT)
                        : object)
                .toList();
    }

    private static boolean isStatefulSet(ObjectState object) {
        return object.kind().equals("StatefulSet");
    }

    private static ObjectState inState(ObjectState object, State state) {
        return new ObjectState(object.kind(), object.name(), state, List.of(), "");
    }

    /** False for a log volume that the spec no longer asks for. */
    private boolean isKept(Volume volume) {
        return !volume.isLogVolume() || desired.spec().storage().log() != null;
    }

    private long bytes(Volume volume) {
        return desired.spec().storage().bytes(volume.isLogVolume());
    }

    private void createInstance(List<Member> members, int id, Revision target) {
        Optional<Member> existing =
                members.stream().filter(member -> member.id() == id).findFirst();
        if (existing.flatMap(Member::instance).isPresent()) {
            return;
        }
        Member created = new Member(
                id,
                Optional.of(newInstance(id, target).build()),
                new Server.Down("no pod yet"),
                existing.flatMap(Member::clientAddress)
                        .or(() -> Optional.of(new HostPort("member-" + id, CLIENT_PORT))));
        members.removeIf(member -> member.id() == id);
        members.add(created);
    }

    private Instance.Builder newInstance(int id, Revision revision) {
        return Instance.builder("member-" + id, UUID.randomUUID().toString(), now)
                .version("1")
                .phase(Instance.Phase.PENDING)
                .revision(revision.id(), revision.aspects());
    }

    @Override
    public Observed visit(MemberStep.PermitStart step) {
        Observed permitted = observed.withMembers(replaced(
                step.member(),
                member -> new Member(
                        member.id(),
                        member.instance().map(instance -> instance.toBuilder()
                                .phase(Instance.Phase.RUNNING)
                                .ready(step.permit() == StartPermit.JOIN, now)
                                .permit(Optional.of(step.permit()))
                                .build()),
                        member.server(),
                        member.clientAddress())));
        Servers servers = new Servers(desired, now);
        if (step.permit() == StartPermit.JOIN) {
            return permitted.withMembers(
                    servers.start(permitted.members(), step.member(), step.membership(), observed.members()));
        }
        boolean allPermitted = step.membership().ids().stream().allMatch(id -> permitted.members().stream()
                .anyMatch(member -> member.id() == id
                        && member.instance().flatMap(Instance::permit).isPresent()));
        return allPermitted
                ? permitted.withMembers(servers.bootstrap(permitted.members(), step.membership()))
                : permitted;
    }

    @Override
    public Observed visit(EnsembleStep.Reconfigure step) {
        Membership committed = step.to().committedAs(step.from().version() + 1);
        return observed.withMembers(new Servers(desired, now).elected(observed.members(), committed));
    }

    @Override
    public Observed visit(EnsembleStep.ScaleDown step) {
        List<Member> remaining = observed.members().stream()
                .filter(member -> desired.replicasUpTo(member.id()) <= step.replicas())
                .toList();
        Observed scaled = observed.withReplicas(
                new Replicas(step.replicas(), observed.replicas().version()));
        return scaled.withMembers(new Servers(desired, now).elected(remaining, committed()));
    }

    @Override
    public Observed visit(EnsembleStep.Expand step) {
        return observed.withVolumes(observed.volumes().stream()
                .map(volume -> volume.claim().equals(step.volume().claim())
                        ? Volume.of(volume.claim(), volume.template(), volume.member(), step.bytes(), step.bytes())
                        : volume)
                .toList());
    }

    @Override
    public Observed visit(EnsembleStep.RecreateStatefulSet step) {
        Observed recreated = observed.withObjects(observed.objects().stream()
                        .map(object -> object.state() == State.LAGGING ? inState(object, State.CURRENT) : object)
                        .toList())
                .withVolumes(observed.volumes().stream()
                        .filter(this::isKept)
                        .map(volume -> volume.from(Origin.FORMER))
                        .toList());
        return recreated.withRevisions(Revisions.released(Optional.of(
                TargetRevision.of(desired, recreated, desiredRevision).now())));
    }

    @Override
    public Observed visit(EnsembleStep.CreateChroot step) {
        return observed;
    }

    @Override
    public Observed visit(MemberStep.Snapshot step) {
        return observed;
    }

    @Override
    public Observed visit(MemberStep.Restart step) {
        return restarted(step.member());
    }

    @Override
    public Observed visit(MemberStep.ReplaceVolumes step) {
        return withBlankDisk(step.member());
    }

    @Override
    public Observed visit(MemberStep.Rebuild step) {
        return withBlankDisk(step.member());
    }

    @Override
    public Observed visit(MemberStep.CreatePod step) {
        Replicas replicas = observed.replicas();
        Set<Integer> others = new TreeSet<>(replicas.incomplete());
        others.remove(step.member());
        return restarted(step.member()).withReplicas(new Replicas(replicas.count(), replicas.version(), others));
    }

    /** Returns the observation in which the member is back with a blank disk, and does not serve yet. */
    private Observed withBlankDisk(int id) {
        Revision revision = observed.target().orElse(desiredRevision);
        List<Member> members = replaced(
                id,
                member -> new Member(
                        member.id(),
                        Optional.of(newInstance(member.id(), revision)
                                .phase(Instance.Phase.CRASHED)
                                .disk(Instance.Disk.BLANK)
                                .build()),
                        new Server.Down("has no data"),
                        member.clientAddress()));
        return observed.withMembers(new Servers(desired, now).elected(members, committed()))
                .withVolumes(observed.volumes().stream()
                        .map(volume -> volume.member() == id
                                ? Volume.of(
                                        volume.claim(),
                                        volume.template(),
                                        volume.member(),
                                        bytes(volume),
                                        bytes(volume))
                                : volume)
                        .toList());
    }

    @Override
    public Observed visit(MemberStep.Replace step) {
        return restarted(step.member());
    }

    /** Returns the observation in which the member serves again, in a new instance. */
    Observed restarted(int id) {
        Revision revision = observed.target().orElse(desiredRevision);
        List<Member> members = replaced(
                id,
                member -> new Member(
                        id,
                        Optional.of(newInstance(id, revision)
                                .phase(Instance.Phase.RUNNING)
                                .ready(true, now)
                                .build()),
                        new Server.Down("restarts"),
                        member.clientAddress()));
        Servers servers = new Servers(desired, now);
        List<Member> others = servers.elected(members, committed());
        Observed running = observed.withMembers(servers.start(others, id, committed(), observed.members()));
        return running.withVolumes(running.volumes().stream()
                .map(volume -> volume.member() == id
                                && volume.needsRestartSince().isPresent()
                        ? Volume.of(
                                volume.claim(), volume.template(), id, volume.requestedBytes(), volume.requestedBytes())
                        : volume)
                .toList());
    }

    private Membership committed() {
        return Membership.newest(observed.members().stream().map(Member::server))
                .orElseGet(desired::membership);
    }

    private List<Member> replaced(int id, UnaryOperator<Member> change) {
        return observed.members().stream()
                .map(member -> member.id() == id ? change.apply(member) : member)
                .toList();
    }
}
