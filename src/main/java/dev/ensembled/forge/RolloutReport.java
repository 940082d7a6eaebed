package dev.ensembled.forge;

import dev.ensembled.driver.ReconcileResult;
import dev.ensembled.forge.api.CommitStatus;
import dev.ensembled.forge.api.CommitStatus.State;
import dev.ensembled.git.GitState;
import dev.ensembled.reconciler.accept.SourceState;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.Condition;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.RolloutStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.SourceStatus;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes a commit's status from the rollouts of the ensembles whose spec it last changed. The status is a failure if
 * any ensemble requires action, and otherwise pending until all are ready.
 */
final class RolloutReport {
    private static final String HEALTHY = ": all members healthy";
    private static final String STOPPED = ": stopped";

    private final String context;
    private final GitState git;
    private final Map<EnsembleId, ReconcileResult> results;

    RolloutReport(String context, GitState git, Map<EnsembleId, ReconcileResult> results) {
        this.context = context;
        this.git = git;
        this.results = results;
    }

    /** The progress of one ensemble. */
    private record Progress(State state, String text) {}

    /** Returns the commits with an ensemble in which some server is not on the desired revision yet. */
    Set<String> rollingOut() {
        return git.ensembles().stream()
                .filter(ensemble -> ensemble.source().commit() != null)
                .filter(ensemble -> status(ensemble.id(), ensemble.source())
                        .filter(RolloutReport::isOutdated)
                        .isPresent())
                .map(ensemble -> ensemble.source().commit())
                .collect(Collectors.toSet());
    }

    /** Returns the current status of a commit. */
    CommitStatus of(String commit) {
        boolean current =
                git.commit().filter(latest -> latest.id().equals(commit)).isPresent();
        boolean stored = git.storedCommit().filter(commit::equals).isPresent();
        List<Progress> ensembles = git.ensembles().stream()
                .filter(ensemble -> concerns(ensemble.source(), commit, current))
                .map(ensemble -> progress(ensemble.id(), ensemble.source()))
                .toList();
        if (current && !git.violations().isEmpty()) {
            return status(State.FAILURE, "invalid: " + git.violations().get(0));
        }
        if (current && git.storeFailure().isPresent()) {
            return status(State.PENDING, git.storeFailure().get().what());
        }
        Optional<Progress> failed = first(ensembles, State.FAILURE);
        if (failed.isPresent()) {
            return status(State.FAILURE, failed.get().text());
        }
        if (current && !stored) {
            return status(State.PENDING, "comparing the commit with the ensembles");
        }
        Optional<Progress> pending = first(ensembles, State.PENDING);
        if (pending.isPresent()) {
            return status(State.PENDING, pending.get().text());
        }
        List<String> gone = current ? git.gone() : List.of();
        if (ensembles.isEmpty() && gone.isEmpty()) {
            return current
                    ? status(State.SUCCESS, "no ensemble changed")
                    : status(State.CANCELED, "a later commit changed its ensembles before they were ready");
        }
        return status(
                State.SUCCESS,
                Stream.concat(gone.stream(), healthy(ensembles).stream()).collect(Collectors.joining("; ")));
    }

    private static Optional<String> healthy(List<Progress> ensembles) {
        long stopped = ensembles.stream()
                .filter(ensemble -> ensemble.text().endsWith(STOPPED))
                .count();
        String others = stopped == ensembles.size() ? "" : ", all members of the others healthy";
        return ensembles.size() > 1
                ? Optional.of(ensembles.size() + " ensembles"
                        + (stopped == 0 ? HEALTHY : ": " + stopped + " stopped" + others))
                : ensembles.stream().map(Progress::text).findFirst();
    }

    /** An ensemble that is held, or whose removal awaits confirmation, keeps the commit of its last good spec. */
    private static boolean concerns(SourceStatus source, String commit, boolean current) {
        boolean held = current && SourceState.Held.name().equals(source.state());
        boolean awaitsRemoval =
                source.removal() != null && commit.equals(source.removal().commit());
        return commit.equals(source.commit()) || held || awaitsRemoval;
    }

    private static Optional<Progress> first(List<Progress> ensembles, State state) {
        return ensembles.stream().filter(ensemble -> ensemble.state() == state).findFirst();
    }

    private CommitStatus status(State state, String text) {
        return new CommitStatus(context, state, text);
    }

    private Progress progress(EnsembleId id, SourceStatus source) {
        if (SourceState.Held.name().equals(source.state()) || source.removal() != null) {
            return new Progress(State.FAILURE, id + ": " + source.message());
        }
        Optional<EnsembleStatus> status = status(id, source);
        if (status.isEmpty()) {
            String failure = Optional.ofNullable(results.get(id))
                    .flatMap(ReconcileResult::failure)
                    .map(reason -> ": " + reason)
                    .orElse("");
            return new Progress(State.PENDING, id + ": not reconciled yet" + failure);
        }
        return progress(id, status.get());
    }

    /** Returns an ensemble's status; empty if its current spec has not been reconciled yet. */
    private Optional<EnsembleStatus> status(EnsembleId id, SourceStatus source) {
        return Optional.ofNullable(results.get(id))
                .flatMap(ReconcileResult::result)
                .map(result -> result.status())
                .filter(reported -> matches(source, reported));
    }

    /** A result from before the commit describes a different spec. */
    private static boolean matches(SourceStatus source, EnsembleStatus reported) {
        return reported.source() != null
                && Objects.equals(source.commit(), reported.source().commit());
    }

    private static Progress progress(EnsembleId id, EnsembleStatus status) {
        if (status.isTrue("Stalled")) {
            return new Progress(State.FAILURE, id + ": " + describeRollout(status, "Stalled"));
        }
        if (status.isTrue("Ready")) {
            return new Progress(State.SUCCESS, id + (status.isTrue(EnsembleStatus.STOPPED) ? STOPPED : HEALTHY));
        }
        return new Progress(State.PENDING, id + ": " + updated(status) + describeRollout(status, "Ready"));
    }

    /** Says how many servers are on the desired revision; empty once all are. */
    private static String updated(EnsembleStatus status) {
        int members = status.members().size();
        return isOutdated(status) ? members - status.rollout().outdated() + " of " + members + ", " : "";
    }

    private static boolean isOutdated(EnsembleStatus status) {
        RolloutStatus rollout = status.rollout();
        return rollout != null && rollout.outdated() != null && rollout.outdated() > 0;
    }

    /** Describes the closed gate or the current step, with its reason. */
    private static String describeRollout(EnsembleStatus status, String condition) {
        RolloutStatus rollout = status.rollout();
        if (rollout == null) {
            return condition(status, condition).map(Condition::message).orElse("");
        }
        String reason = rollout.reason() == null ? "" : ": " + rollout.reason();
        return rollout.gate() == null ? rollout.step() + reason : "waits at the gate " + rollout.gate() + reason;
    }

    private static Optional<Condition> condition(EnsembleStatus status, String type) {
        return status.conditions().stream()
                .filter(condition -> condition.type().equals(type))
                .findFirst();
    }
}
