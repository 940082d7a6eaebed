package dev.ensembled.reconciler.report;

import dev.ensembled.reconciler.observed.Instance;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.observed.Observed;
import dev.ensembled.reconciler.observed.Revision;
import dev.ensembled.reconciler.rollout.change.FaultTolerance;
import dev.ensembled.reconciler.rollout.change.Release;
import dev.ensembled.reconciler.rollout.decision.Decision;
import dev.ensembled.reconciler.rollout.lifecycle.Stop;
import dev.ensembled.reconciler.rollout.situation.Mode;
import dev.ensembled.reconciler.rollout.situation.Rejection;
import dev.ensembled.reconciler.rollout.situation.Situation;
import dev.ensembled.reconciler.spec.model.Backup;
import dev.ensembled.reconciler.spec.model.BackupSpec;
import dev.ensembled.reconciler.spec.model.BackupStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.Condition;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.SourceStatus;
import dev.ensembled.reconciler.spec.model.VitalSign;
import dev.ensembled.reconciler.vitals.Examination;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Derives the status conditions. Ready, Reconciling and Stalled follow kstatus.
 *
 * <ul>
 *   <li>Ready: the ensemble matches its spec and has passed the sanity test.
 *   <li>Reconciling: a step is in progress, or a gate is closed.
 *   <li>Stalled: user action is required.
 *   <li>Available: clients are being served, regardless of the three conditions above.
 * </ul>
 *
 * <p>The other conditions are present only while they apply.
 *
 * <ul>
 *   <li>RemovalPending: a removal is waiting for a confirmation.
 *   <li>The condition of a {@link VitalSign}: the sign has a finding.
 *   <li>BackupFailing: an expected backup is missing.
 *   <li>ChangeRejected and ReleasePending: a change is blocked, even if repairs continue.
 *   <li>Stopped: a stop is blocked, or the ensemble has been stopped before. A stopped ensemble is Ready, and reports
 *       neither findings nor missing backups.
 *   <li>FaultTolerant: at least one voter has a node.
 * </ul>
 */
final class Conditions {
    static final String BACKUP_FAILING = "BackupFailing";
    static final String CHANGE_REJECTED = "ChangeRejected";

    private static final String STOPPED = EnsembleStatus.STOPPED;
    private static final String NOT_STOPPED = "NotStopped";

    private final List<Condition> before;
    private final long generation;
    private final String now;

    Conditions(List<Condition> before, long generation, String now) {
        this.before = before;
        this.generation = generation;
        this.now = now;
    }

    /**
     * Returns the conditions after an observation.
     *
     * @param schedule the backup schedule; empty if backups are disabled
     */
    List<Condition> of(
            Situation situation,
            Decision decision,
            Examination examination,
            Optional<SourceStatus> source,
            Optional<BackupSpec> schedule,
            BackupStatus backups) {
        Optional<Text> rejected = Rejection.stalling(situation).map(rejection -> rejection.accept(TEXT));
        Text text = decision.accept(TEXT);
        List<Condition> conditions =
                new ArrayList<>(progress(rejected.map(text::beside).orElse(text)));
        Optional<Condition> stopped = stopped(situation, decision);
        boolean runs = situation.mode() != Mode.STOPPED;
        conditions.add(runs ? available(situation) : condition("Available", false, STOPPED, "the ensemble is stopped"));
        stopped.ifPresent(conditions::add);
        FaultTolerance.finding(situation, decision).map(this::tolerance).ifPresent(conditions::add);
        rejected.ifPresent(why -> conditions.add(condition(CHANGE_REJECTED, true, why.reason(), why.message())));
        releasePending(situation).ifPresent(conditions::add);
        source.filter(status -> status.removal() != null)
                .map(status -> condition("RemovalPending", true, "ConfirmationRequired", status.message()))
                .ifPresent(conditions::add);
        if (runs) {
            conditions.addAll(findings(examination));
        }
        Optional<Instant> started = stopped.filter(Conditions::followsAStop)
                .map(condition -> Instant.parse(condition.lastTransitionTime()));
        schedule.filter(spec -> runs)
                .flatMap(spec -> backupFailing(spec, backups, started))
                .ifPresent(conditions::add);
        return List.copyOf(conditions);
    }

    private List<Condition> findings(Examination examination) {
        return Arrays.stream(VitalSign.values())
                .flatMap(
                        sign -> examination
                                .of(sign)
                                .map(found -> condition(sign.condition(), true, found.reason(), found.message()))
                                .stream())
                .toList();
    }

    /** Returns the conditions without an observation. Those that depend on one stay unchanged. */
    List<Condition> unobserved(Decision decision) {
        return unobserved(decision.accept(TEXT));
    }

    /** Returns the conditions for an invalid stored spec. */
    List<Condition> invalid(String violations) {
        return unobserved(new Text(Progress.STALLED, "InvalidSpec", violations));
    }

    private List<Condition> unobserved(Text text) {
        List<Condition> progress = progress(text);
        Set<String> replaced = progress.stream().map(Condition::type).collect(Collectors.toSet());
        return Stream.concat(
                        progress.stream(), before.stream().filter(condition -> !replaced.contains(condition.type())))
                .toList();
    }

    private List<Condition> progress(Text text) {
        String reason = text.reason();
        String message = text.message();
        boolean stalled = text.progress() == Progress.STALLED;
        return List.of(
                condition("Ready", text.progress() == Progress.READY, reason, message),
                condition("Reconciling", text.progress() == Progress.RECONCILING, reason, message),
                condition("Stalled", stalled, stalled ? reason : "NotStalled", stalled ? message : ""));
    }

    /**
     * The Stopped condition remains after a start, because its transition time shows for how long an outage and missing
     * backups are expected.
     */
    private Optional<Condition> stopped(Situation situation, Decision decision) {
        Observed observed = situation.observed();
        if (situation.mode() == Mode.STOPPED) {
            return Optional.of(
                    observed.instances().isEmpty()
                            ? condition(STOPPED, true, STOPPED, "no server runs")
                            : condition(STOPPED, true, "Stopping", "the servers are stopping"));
        }
        Optional<Condition> last = before.stream()
                .filter(condition -> condition.type().equals(STOPPED) && followsAStop(condition))
                .findFirst();
        Instant deadline = since(STOPPED, "False")
                .orElse(Instant.parse(now))
                .plus(situation.desired().spec().rollout().progressDeadline());
        boolean isStarting = observed.status().expectsOutage()
                && observed.leader().filter(Member::isHealthy).isEmpty()
                && !decision.isStalled()
                && Instant.parse(now).isBefore(deadline);
        if (isStarting) {
            return Optional.of(condition(STOPPED, false, EnsembleStatus.STARTING, "the servers are starting"));
        }
        return Stop.heldBy(situation)
                .map(gate -> condition(STOPPED, false, gate.accept(TEXT).reason(), gate.reason()))
                .or(() -> last.map(previous -> condition(STOPPED, false, NOT_STOPPED, "")));
    }

    /** Any other reason is the gate that blocks a requested stop, which does not excuse a missing backup. */
    private static boolean followsAStop(Condition stopped) {
        return stopped.status().equals("True")
                || Set.of(EnsembleStatus.STARTING, NOT_STOPPED).contains(stopped.reason());
    }

    private Condition tolerance(FaultTolerance.Finding found) {
        String status =
                switch (found.reason()) {
                    case Spread -> "True";
                    case Unscheduled -> "Unknown";
                    case SharedNode, SharedZone, SingleNode, TooFewVoters -> "False";
                };
        return condition(FaultTolerance.CONDITION, status, found.reason().name(), found.message());
    }

    /** A new push resets the condition's transition time. */
    private Optional<Condition> releasePending(Situation situation) {
        return Release.heldBy(situation).map(gate -> {
            Revision wanted = situation.observed().revisions().desired().orElseThrow();
            String since = Release.pendingSince(situation, wanted).orElse(now);
            return new Condition(
                    Release.PENDING,
                    "True",
                    gate.accept(TEXT).reason(),
                    "the pod template " + Release.digest(wanted) + " is not released, so no pod gets it: "
                            + gate.reason(),
                    since,
                    generation);
        });
    }

    /**
     * Returns the BackupFailing condition. Its reason becomes Overdue when two backups in a row are missing for any
     * cause other than a stop.
     *
     * @param started when the ensemble was last started after a stop
     */
    private Optional<Condition> backupFailing(BackupSpec schedule, BackupStatus backups, Optional<Instant> started) {
        Optional<String> failed = Optional.ofNullable(backups.failed()).map(BackupStatus.Failed::message);
        // If there is no backup yet, count from when the trouble began.
        Optional<Instant> last = backups.newest().map(Backup::instant).or(() -> Stream.of(
                        since(BACKUP_FAILING, "True"), since("Ready", "False"))
                .flatMap(Optional::stream)
                .min(Instant::compareTo));
        boolean overdue = last.map(backupTime -> started.filter(start -> failed.isEmpty() && start.isAfter(backupTime))
                        .orElse(backupTime))
                .map(schedule::next)
                .map(schedule::next)
                .filter(second -> second.isBefore(Instant.parse(now)))
                .isPresent();
        if (overdue) {
            String since =
                    backups.newest().isPresent() ? "there is no backup since " + last.get() : "there is no backup";
            return Optional.of(condition(
                    BACKUP_FAILING,
                    true,
                    "Overdue",
                    since + ": "
                            + failed.orElse(
                                    "a backup needs a leader with a quorum, and waits while a server restarts")));
        }
        return failed.map(message -> condition(BACKUP_FAILING, true, "Failed", message));
    }

    private Optional<Instant> since(String type, String status) {
        return before.stream()
                .filter(condition ->
                        condition.type().equals(type) && condition.status().equals(status))
                .map(condition -> Instant.parse(condition.lastTransitionTime()))
                .findFirst();
    }

    /**
     * An unreadable member may be the leader, so availability is also inferred: a follower serves only while there is a
     * leader, and a pod is ready only while its server serves.
     */
    private Condition available(Situation situation) {
        Observed observed = situation.observed();
        // The pods of removed members linger briefly, and must not count as members that are down.
        List<Member> members = situation.counted();
        long serving = members.stream().filter(Member::serves).count();
        String count = serving + " of " + members.size() + " members are serving; ";
        if (observed.leader().isPresent()) {
            return condition(
                    "Available",
                    true,
                    "LeaderSeen",
                    count + "member " + observed.leader().get().id() + " leads");
        }
        List<Member> unread = members.stream().filter(Member::isUnknown).toList();
        if (serving > 0 && !unread.isEmpty()) {
            return condition("Available", true, "LeaderUnreadable", count + "their leader cannot be read");
        }
        boolean ready = unread.stream()
                .flatMap(member -> member.instance().stream())
                .anyMatch(instance -> instance.phase() == Instance.Phase.RUNNING && instance.ready());
        return ready
                ? condition(
                        "Available",
                        "Unknown",
                        "MembersUnreadable",
                        "no member is known to serve; " + unread.size() + " of " + members.size() + " cannot be read")
                : condition("Available", false, "NoLeader", count + "no leader");
    }

    private Condition condition(String type, boolean status, String reason, String message) {
        return condition(type, status ? "True" : "False", reason, message);
    }

    private Condition condition(String type, String value, String reason, String message) {
        String since = before.stream()
                .filter(c -> c.type().equals(type) && c.status().equals(value))
                .findFirst()
                .map(Condition::lastTransitionTime)
                .orElse(now);
        return new Condition(type, value, reason, message, since, generation);
    }

    /** Which of the kstatus conditions is true. */
    private enum Progress {
        READY,
        RECONCILING,
        STALLED
    }

    /** The reason and the message of a decision. */
    private record Text(Progress progress, String reason, String message) {
        /** Combines this text with a rejection, which stalls the ensemble whatever else is in progress. */
        Text beside(Text rejection) {
            return equals(rejection)
                    ? this
                    : new Text(
                            Progress.STALLED,
                            progress == Progress.STALLED ? reason : rejection.reason(),
                            rejection.message() + ". Meanwhile: " + message);
        }
    }

    private static final Decision.Visitor<Text> TEXT = new Decision.Visitor<>() {
        @Override
        public Text visit(Decision.Act act) {
            return new Text(
                    Progress.RECONCILING, act.step().kind().name(), act.step().describe() + ": " + act.reason());
        }

        @Override
        public Text visit(Decision.Wait wait) {
            return new Text(Progress.RECONCILING, camelCase(wait.gate().toString()), wait.reason());
        }

        @Override
        public Text visit(Decision.Stalled stalled) {
            return new Text(Progress.STALLED, camelCase(stalled.gate().toString()), stalled.reason());
        }

        @Override
        public Text visit(Decision.Done done) {
            return new Text(Progress.READY, done.stopped() ? STOPPED : "Settled", done.describe());
        }

        @Override
        public Text visit(Decision.Refused refused) {
            return new Text(Progress.STALLED, refused.invalid() ? "InvalidSpec" : "Refused", refused.reason());
        }
    };

    /** Converts a gate's name to a condition reason, as the Kubernetes API conventions require. */
    static String camelCase(String kebabCase) {
        return Arrays.stream(kebabCase.split("-"))
                .map(word -> Character.toUpperCase(word.charAt(0)) + word.substring(1))
                .collect(Collectors.joining());
    }
}
