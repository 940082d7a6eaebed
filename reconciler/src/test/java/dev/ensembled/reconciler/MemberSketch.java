package dev.ensembled.reconciler;

import dev.ensembled.reconciler.observed.Diagnosis;
import dev.ensembled.reconciler.observed.DiskReport;
import dev.ensembled.reconciler.observed.Instance;
import dev.ensembled.reconciler.observed.Instance.Disk;
import dev.ensembled.reconciler.observed.Instance.Phase;
import dev.ensembled.reconciler.observed.Instance.Problem;
import dev.ensembled.reconciler.observed.Instance.StartPermit;
import dev.ensembled.reconciler.observed.Load;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.observed.Member.HostPort;
import dev.ensembled.reconciler.observed.Membership;
import dev.ensembled.reconciler.observed.Server;
import dev.ensembled.reconciler.observed.Server.Role;
import dev.ensembled.reconciler.observed.Server.Serving;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.MemberStatus;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Builds one member of a {@link Scene}. */
public final class MemberSketch {
    private final int id;
    private Scene scene;
    private boolean exists = true;
    private String uid;
    private String revision = "";
    private Phase phase = Phase.RUNNING;
    private Problem problem = Problem.NONE;
    private String reason = "";
    private boolean ready = true;
    private Instant since = Scene.LONG_AGO;
    private Server server = new Server.Down("not told");
    private Instant servingSince = Scene.LONG_AGO;
    private long zxid = 0x100;
    private Optional<Long> configVersion = Optional.empty();
    private Disk disk = Disk.HEALTHY;
    private Optional<StartPermit> permit = Optional.empty();
    private boolean copiedPermit;
    private Optional<String> unresolvedName = Optional.empty();
    private Optional<String> image = Optional.empty();
    private Optional<Long> transferredBytes = Optional.empty();
    private DiskReport diskReport = DiskReport.EMPTY;
    private String jvmOptions = "";
    private String message = "";
    private Optional<String> node = Optional.empty();
    private Optional<String> zone = Optional.empty();
    private boolean justStarted;
    private Optional<Diagnosis> diagnosis = Optional.empty();
    private String version = "3.9.5";
    private Map<String, String> settings = Map.of();
    private int syncingLearnerCount;
    private Load load = Load.ofData(0);
    private Optional<Set<Integer>> voters = Optional.empty();
    private boolean reachable = true;
    private Optional<Instant> unknownAt = Optional.empty();

    MemberSketch(int id) {
        this.id = id;
        this.uid = "uid-" + id;
    }

    MemberSketch attachTo(Scene owner) {
        scene = owner;
        return this;
    }

    /** Switches to the builder of another member. */
    public MemberSketch member(int memberId) {
        return scene.member(memberId);
    }

    public Scene scene() {
        return scene;
    }

    int id() {
        return id;
    }

    Server server() {
        return server;
    }

    public MemberSketch revision(String revisionId) {
        revision = revisionId;
        return this;
    }

    public MemberSketch uid(String value) {
        uid = value;
        return this;
    }

    public MemberSketch serving(Role role) {
        ready = true;
        server = new Serving(
                role, 0, Membership.ofMajority(0, Set.of(), Set.of()), 0, 0, 0, 0, Scene.LONG_AGO, "3.9.5", Map.of());
        return this;
    }

    public MemberSketch servingSince(Instant start) {
        servingSince = start;
        return this;
    }

    public MemberSketch zxid(long value) {
        zxid = value;
        return this;
    }

    public MemberSketch configVersion(long version) {
        configVersion = Optional.of(version);
        return this;
    }

    public MemberSketch reportingVoters(Integer... ids) {
        voters = Optional.of(Set.of(ids));
        return this;
    }

    /** The start script rejects the disk, so the container is in a crash loop. */
    public MemberSketch rejectingDisk(Disk diskState) {
        crashed(Problem.BACK_OFF, "CrashLoopBackOff");
        disk = diskState;
        return this;
    }

    public MemberSketch withPermit(StartPermit kind) {
        permit = Optional.of(kind);
        return this;
    }

    /** The server is not serving yet and has transferred this many bytes so far. */
    public MemberSketch transferring(long bytes) {
        transferredBytes = Optional.of(bytes);
        return this;
    }

    /** Sets the usage of the fullest volume. */
    public MemberSketch diskUsage(int percent) {
        return reporting(new DiskReport(percent, 0, List.of()));
    }

    public MemberSketch reporting(DiskReport report) {
        diskReport = report;
        return this;
    }

    public MemberSketch reporting(Load value) {
        load = value;
        return this;
    }

    public MemberSketch startedWith(String options) {
        jvmOptions = options;
        return this;
    }

    public MemberSketch withMessage(String text) {
        message = text;
        return this;
    }

    /** The process started at the given time and has not become ready yet. */
    public MemberSketch startedAt(Instant when) {
        justStarted = true;
        return notReady().readySince(when);
    }

    /** Places the member on a node. An empty zone means that the zone is unknown. */
    public MemberSketch on(String name, String zoneName) {
        node = Optional.of(name);
        zone = Optional.of(zoneName).filter(known -> !known.isEmpty());
        return this;
    }

    /** The server's log contains this line. */
    public MemberSketch logging(String line) {
        diagnosis = Diagnosis.ofExit(line, new Diagnosis.Commands() {
            @Override
            public String moveLogAside(String fileName) {
                return "mv " + fileName + " ..";
            }

            @Override
            public String moveDataAsideAndRestart() {
                return "mv version-2 old && restart";
            }

            @Override
            public String changeOwner(String owner) {
                return "chown -R " + owner + " /data";
            }
        });
        return this;
    }

    public MemberSketch version(String value) {
        version = value;
        return this;
    }

    public MemberSketch setting(String key, String value) {
        settings = new HashMap<>(settings);
        settings.put(key, value);
        return this;
    }

    /** Sets the number of learners that this leader is still syncing, and the size of its data. */
    public MemberSketch syncingLearners(int learners, long bytes) {
        syncingLearnerCount = learners;
        load = Load.ofData(bytes);
        return this;
    }

    /** The process is running, and the server is looking for a leader or syncing. */
    public MemberSketch looking() {
        return notServing("looking");
    }

    public MemberSketch notServing(String detail) {
        server = new Server.NotServing(detail);
        ready = false;
        return this;
    }

    /** The process is running but is not listening yet. */
    public MemberSketch starting() {
        server = new Server.Down("nothing listens");
        ready = false;
        return this;
    }

    /** The process was never started. */
    public MemberSketch pending(Problem cause, String detail) {
        return notRunning(Phase.PENDING, cause, detail);
    }

    public MemberSketch crashed(Problem cause, String detail) {
        return notRunning(Phase.CRASHED, cause, detail);
    }

    /** The process exited with a generic error that gets no special handling. */
    public MemberSketch crashed() {
        return crashed(Problem.NONE, "Error");
    }

    /** The process has restarted after the crash set up by an earlier call. */
    public MemberSketch runningAgain() {
        phase = Phase.RUNNING;
        return this;
    }

    private MemberSketch notRunning(Phase newPhase, Problem cause, String detail) {
        phase = newPhase;
        problem = cause;
        reason = detail;
        ready = false;
        server = new Server.Down("nothing listens");
        return this;
    }

    /** The server answers "not serving", regardless of the instance's phase. */
    public MemberSketch stillResponding() {
        server = new Server.NotServing("looking");
        return this;
    }

    /** The instance is terminating, but its server is still serving. */
    public MemberSketch terminating() {
        phase = Phase.TERMINATING;
        return this;
    }

    public MemberSketch unknown() {
        server = new Server.Unknown("no answer in time");
        return this;
    }

    public MemberSketch rejectedProbe() {
        server = new Server.Unknown(
                "it closed the connection without an answer to mntr", Server.Failure.CONNECTION_CLOSED);
        return this;
    }

    /**
     * The server has not responded to ensembled or to its probe since the given time, even though its node is alive.
     */
    public MemberSketch unresponsiveSince(Instant when) {
        server = new Server.Unknown("no connection in time: a NetworkPolicy may drop it", Server.Failure.NO_CONNECTION);
        problem = Problem.UNRESPONSIVE;
        message = "kubectl -n streaming delete pod kafka-" + (id - 1);
        return notReady().readySince(when);
    }

    public MemberSketch inUnknownPhase() {
        phase = Phase.UNKNOWN;
        return this;
    }

    /** The readiness probe has not failed yet. */
    public MemberSketch stillReady() {
        ready = true;
        return this;
    }

    public MemberSketch notReady() {
        ready = false;
        return this;
    }

    public MemberSketch readySince(Instant when) {
        since = when;
        return this;
    }

    /** Gives the member an instance. Before the bootstrap, members have none by default. */
    public MemberSketch existing() {
        exists = true;
        return this;
    }

    public MemberSketch withoutInstance() {
        return withoutInstance("no instance");
    }

    public MemberSketch withoutInstance(String detail) {
        exists = false;
        server = new Server.Down(detail);
        return this;
    }

    /** The pod was recreated with a start permit copied from another pod. */
    public MemberSketch withCopiedPermit() {
        copiedPermit = true;
        return this;
    }

    public MemberSketch image(String reference) {
        image = Optional.of(reference);
        return this;
    }

    /** The member's DNS name does not resolve. */
    public MemberSketch unresolved() {
        unresolvedName = Optional.of("kafka-" + (id - 1) + ".kafka-headless.streaming.svc");
        return this;
    }

    public MemberSketch withoutAddress() {
        reachable = false;
        return this;
    }

    /** The status reported the member as unknown until this time. */
    public MemberSketch reportedUnknownAt(Instant when) {
        unknownAt = Optional.of(when);
        return this;
    }

    Optional<MemberStatus> previousStatus() {
        Instant stateSince = unknownAt.orElse(since);
        // If the member is still ready, it has only just become unknown, so the previous status does not reflect that
        // yet.
        boolean justBecameUnknown = server instanceof Server.Unknown && ready && unknownAt.isEmpty();
        return exists && !(server instanceof Serving) && !justBecameUnknown
                ? Optional.of(MemberStatusSketch.of(id)
                        .instance("kafka-" + (id - 1))
                        .role(problem == Problem.UNRESPONSIVE ? MemberStatus.HUNG : server.statusRole())
                        .revision(revision)
                        .ready(ready)
                        .since(stateSince)
                        .build())
                : Optional.empty();
    }

    /** @param nonMemberLearners the number of servers that follow the leader but are not members */
    Member member(Membership committed, int followers, int observers, int nonMemberLearners) {
        Server reportedServer = server.serving()
                .<Server>map(serving -> {
                    boolean isLeader = serving.role() == Role.LEADER;
                    return new Serving(
                            serving.role(),
                            zxid,
                            reportedMembership(committed),
                            isLeader ? followers : 0,
                            isLeader ? observers : 0,
                            isLeader ? followers + observers + nonMemberLearners + syncingLearnerCount : 0,
                            load,
                            servingSince,
                            version,
                            settings);
                })
                .orElse(server);
        return new Member(
                id,
                exists ? Optional.of(instance()) : Optional.empty(),
                reportedServer,
                reachable ? Optional.of(new HostPort("kafka-" + (id - 1), 2181)) : Optional.empty());
    }

    private Membership reportedMembership(Membership committed) {
        Membership membership = voters.map(
                        ids -> Membership.ofMajority(committed.version(), ids, committed.observers()))
                .orElse(committed);
        return configVersion.map(membership::withVersion).orElse(membership);
    }

    private Instance instance() {
        return Instance.builder("kafka-" + (id - 1), uid, Scene.LONG_AGO.plusSeconds(id))
                .version("1")
                .revision(revision, Scene.revision(revision).aspects())
                .phase(phase)
                .problem(problem)
                .reason(reason)
                .message(message)
                .ready(ready, since)
                .location(Optional.of(node.orElse("node-" + id)).filter(name -> problem != Problem.UNSCHEDULABLE))
                .zone(zone)
                .disk(disk)
                .permit(permit)
                .unresolvedName(unresolvedName)
                .image(image)
                .carriesPermit(copiedPermit || permit.isPresent())
                .transferredBytes(transferredBytes)
                .diskReport(diskReport)
                .heapFromJvmOptions(jvmOptions)
                .starting(justStarted)
                .diagnosis(diagnosis)
                .build();
    }
}
