package dev.ensembled.reconciler.observed;

import static java.util.stream.Collectors.toUnmodifiableSet;

import dev.ensembled.reconciler.spec.model.Connection;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One observation of an ensemble.
 *
 * @param objects the state of each wanted object, in the order in which they are applied
 * @param revisions of the pod template
 * @param members every member that should exist or exists, by id
 * @param budgets every disruption budget that covers a member
 * @param replicas how many replicas the platform keeps now
 * @param remains whether anything exists that may hold data of this ensemble, also from an earlier time
 * @param volumes of the members
 * @param certificates with which the servers identify themselves
 * @param refusedUsers why servers keep the users that they have although the Secret with them changed, and what to do; empty if they do not
 * @param backups the backups, and what goes on with them
 * @param rejections of the spec and of steps
 * @param connection where clients connect; empty if that cannot be observed now
 * @param topology the nodes, and which of them the volumes can reach
 * @param status the last reported status, which is the only memory between two observations
 */
public record Observed(
        List<ObjectState> objects,
        Revisions revisions,
        List<Member> members,
        List<Budget> budgets,
        Replicas replicas,
        boolean remains,
        List<Volume> volumes,
        List<CertificateInUse> certificates,
        String refusedUsers,
        Backups backups,
        Rejections rejections,
        Optional<Connection> connection,
        Topology topology,
        EnsembleStatus status) {
    public Observed {
        objects = List.copyOf(objects);
        members = List.copyOf(members);
        budgets = List.copyOf(budgets);
        volumes = List.copyOf(volumes);
        certificates = List.copyOf(certificates);
    }

    /** Creates the observation of a platform, which knows neither backups nor rejections. */
    public Observed(
            List<ObjectState> objects,
            Revisions revisions,
            List<Member> members,
            List<Budget> budgets,
            Replicas replicas,
            boolean remains,
            List<Volume> volumes,
            List<CertificateInUse> certificates,
            String refusedUsers,
            EnsembleStatus status) {
        this(
                objects,
                revisions,
                members,
                budgets,
                replicas,
                remains,
                volumes,
                certificates,
                refusedUsers,
                Backups.UNKNOWN,
                Rejections.NONE,
                Optional.empty(),
                Topology.UNKNOWN,
                status);
    }

    /** Creates an observation of an ensemble without certificates, whose pod template is released. */
    public Observed(
            List<ObjectState> objects,
            Optional<Revision> target,
            List<Member> members,
            List<Budget> budgets,
            Replicas replicas,
            boolean remains,
            List<Volume> volumes,
            EnsembleStatus status) {
        this(objects, Revisions.released(target), members, budgets, replicas, remains, volumes, List.of(), "", status);
    }

    /** The observation of an ensemble that could not be observed yet; nothing may be decided by it. */
    public static Observed nothing(EnsembleStatus status) {
        return new Observed(List.of(), Optional.empty(), List.of(), List.of(), Replicas.NONE, false, List.of(), status);
    }

    /**
     * The replicas that the platform keeps, from member 1 on.
     *
     * @param count 0 while it keeps none
     * @param version of the platform's object that holds the count, which changes with it; empty where there is none
     * @param incomplete the members for which the StatefulSet controller has work to do: the pod is missing, has ended for good, or lacks a PVC
     */
    public record Replicas(int count, String version, Set<Integer> incomplete) {
        public static final Replicas NONE = new Replicas(0, "");

        public Replicas {
            incomplete = Set.copyOf(incomplete);
        }

        public Replicas(int count, String version) {
            this(count, version, Set.of());
        }
    }

    /** Returns this observation with these states of objects. */
    public Observed withObjects(List<ObjectState> changed) {
        return with(copy -> copy.objects = changed);
    }

    /** The revision that a new instance gets; empty while the platform has not computed it. */
    public Optional<Revision> target() {
        return revisions.target();
    }

    /** Returns this observation with these revisions. */
    public Observed withRevisions(Revisions changed) {
        return with(copy -> copy.revisions = changed);
    }

    /** Returns this observation with these rejections. */
    public Observed withRejections(Rejections changed) {
        return with(copy -> copy.rejections = changed);
    }

    /** Returns this observation with these nodes. */
    public Observed withTopology(Topology changed) {
        return with(copy -> copy.topology = changed);
    }

    /** Returns this observation with these members. */
    public Observed withMembers(List<Member> changed) {
        return with(copy -> copy.members = changed);
    }

    /** Returns this observation with these disruption budgets. */
    public Observed withBudgets(List<Budget> changed) {
        return with(copy -> copy.budgets = changed);
    }

    /** Returns this observation with this number of replicas. */
    public Observed withReplicas(Replicas changed) {
        return with(copy -> copy.replicas = changed);
    }

    /** Returns this observation with these volumes. */
    public Observed withVolumes(List<Volume> changed) {
        return with(copy -> copy.volumes = changed);
    }

    /** Returns this observation with this status. */
    public Observed withStatus(EnsembleStatus changed) {
        return with(copy -> copy.status = changed);
    }

    /** Returns this observation with these backups. */
    public Observed withBackups(Backups changed) {
        return with(copy -> copy.backups = changed);
    }

    /** Returns this observation with these connection strings. */
    public Observed withConnection(Optional<Connection> changed) {
        return with(copy -> copy.connection = changed);
    }

    private Observed with(Consumer<Copy> change) {
        Copy copy = new Copy();
        change.accept(copy);
        return new Observed(
                copy.objects,
                copy.revisions,
                copy.members,
                copy.budgets,
                copy.replicas,
                copy.remains,
                copy.volumes,
                copy.certificates,
                copy.refusedUsers,
                copy.backups,
                copy.rejections,
                copy.connection,
                copy.topology,
                copy.status);
    }

    /** The components, while some of them are replaced. */
    private final class Copy {
        private List<ObjectState> objects = Observed.this.objects;
        private Revisions revisions = Observed.this.revisions;
        private List<Member> members = Observed.this.members;
        private List<Budget> budgets = Observed.this.budgets;
        private Replicas replicas = Observed.this.replicas;
        private boolean remains = Observed.this.remains;
        private List<Volume> volumes = Observed.this.volumes;
        private List<CertificateInUse> certificates = Observed.this.certificates;
        private String refusedUsers = Observed.this.refusedUsers;
        private Backups backups = Observed.this.backups;
        private Rejections rejections = Observed.this.rejections;
        private Optional<Connection> connection = Observed.this.connection;
        private Topology topology = Observed.this.topology;
        private EnsembleStatus status = Observed.this.status;
    }

    /** The member that leads, if exactly one reports that it does. */
    public Optional<Member> leader() {
        List<Member> leaders = members.stream().filter(Member::leads).toList();
        return leaders.size() == 1 ? Optional.of(leaders.get(0)) : Optional.empty();
    }

    /** The volumes of one member. */
    public List<Volume> volumesOf(int member) {
        return volumes.stream().filter(volume -> volume.member() == member).toList();
    }

    /** Ids of the members that have an instance. */
    public Set<Integer> instances() {
        return members.stream()
                .filter(member -> member.instance().isPresent())
                .map(Member::id)
                .collect(toUnmodifiableSet());
    }

    /** The client addresses of all members that have one, in the form that a ZooKeeper client accepts. */
    public String connectString() {
        return members.stream()
                .flatMap(member -> member.clientAddress().stream())
                .map(Member.HostPort::toString)
                .collect(java.util.stream.Collectors.joining(","));
    }

    /**
     * The address at which a member accepts clients.
     *
     * @throws java.util.NoSuchElementException if it has no address
     */
    public Member.HostPort addressOf(int member) {
        return members.stream()
                .filter(m -> m.id() == member)
                .findFirst()
                .flatMap(Member::clientAddress)
                .orElseThrow();
    }
}
