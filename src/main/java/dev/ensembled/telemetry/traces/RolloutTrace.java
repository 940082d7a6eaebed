package dev.ensembled.telemetry.traces;

import dev.ensembled.common.DisplayText;
import dev.ensembled.reconciler.cycle.Outcome;
import dev.ensembled.reconciler.cycle.ReconcileCycle.Attempt;
import dev.ensembled.telemetry.progress.ClosedGate;
import dev.ensembled.telemetry.progress.RestartPhase;
import dev.ensembled.telemetry.progress.RolloutSummary;
import dev.ensembled.telemetry.progress.Subject;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The trace of one rollout: a root span, with a child span for each step and for each wait at a gate. The only open
 * spans are those of the rollout, the closed gate, and the members that are not back yet. Used by one thread at a time.
 *
 * <p>A new process starts a new trace, since continuing a trace would require storing its id in the status.
 */
final class RolloutTrace {
    private final Tracer tracer;
    private final Instant began;
    private final Span rollout;
    private final Map<Integer, Restarted> restarted = new TreeMap<>();
    private Optional<Span> gate = Optional.empty();

    /** The span of a step that restarts a member. It stays open until the member passes a sanity test. */
    private record Restarted(Span span, Instant began) {}

    RolloutTrace(Tracer tracer, Subject subject, Instant began, boolean foundInProgress) {
        this.tracer = tracer;
        this.began = began;
        this.rollout = spanBuilder(subject, "rollout", began)
                .setNoParent()
                .setAttribute(TraceKeys.FOUND_IN_PROGRESS, foundInProgress)
                .startSpan();
    }

    private SpanBuilder spanBuilder(Subject subject, String name, Instant start) {
        SpanBuilder span = tracer.spanBuilder(name)
                .setStartTimestamp(start)
                .setAttribute(TraceKeys.NAMESPACE, subject.ensemble().namespace())
                .setAttribute(TraceKeys.ENSEMBLE, subject.ensemble().name());
        subject.commit().ifPresent(commit -> span.setAttribute(TraceKeys.COMMIT, commit));
        return span;
    }

    private SpanBuilder child(Subject subject, String name, Instant start) {
        return spanBuilder(subject, name, start).setParent(Context.root().with(rollout));
    }

    /** The trace id; empty if the trace is not sampled. */
    Optional<String> id() {
        return Optional.of(rollout.getSpanContext())
                .filter(SpanContext::isSampled)
                .map(SpanContext::getTraceId);
    }

    void retargeted(Subject subject) {
        rollout.addEvent(
                "another spec",
                subject.commit()
                        .map(commit -> Attributes.of(TraceKeys.COMMIT, commit))
                        .orElse(Attributes.empty()));
    }

    void leaderChanged(int member) {
        rollout.addEvent("another leader", Attributes.of(TraceKeys.MEMBER, (long) member));
    }

    void stepTried(Subject subject, Attempt attempt, Optional<String> role) {
        SpanBuilder step = child(subject, attempt.step().kind().name(), attempt.began())
                .setAttribute(
                        TraceKeys.STEP, DisplayText.sentences(attempt.step().describe()));
        role.ifPresent(value -> step.setAttribute(TraceKeys.ROLE, value));
        attempt.step().affectedMember().ifPresent(member -> step.setAttribute(TraceKeys.MEMBER, member.longValue()));
        if (!attempt.step().reasons().isEmpty()) {
            step.setAttribute(
                    TraceKeys.REASONS,
                    attempt.step().reasons().stream().map(Enum::name).toList());
        }
        Span span = step.startSpan();
        attempt.outcome().accept(new StepOutcome(span, attempt.reason()));
        if (attempt.outcome().isApplied() && attempt.step().kind().restartsMember()) {
            int member = attempt.step().affectedMember().orElseThrow();
            Optional.ofNullable(restarted.put(member, new Restarted(span, attempt.began())))
                    .ifPresent(before -> before.span().end(attempt.began()));
        } else {
            span.end(attempt.ended());
        }
    }

    void restartReached(int member, RestartPhase phase, Duration took) {
        Restarted restart = restarted.get(member);
        if (restart != null) {
            Instant at = restart.began().plus(took);
            restart.span().addEvent(phase.name().toLowerCase(Locale.ROOT), at);
            if (phase == RestartPhase.PROVEN) {
                restart.span().end(at);
                restarted.remove(member);
            }
        }
    }

    /** Starts the span of a closed gate, and ends the span of the previous gate. */
    void gateClosed(Subject subject, ClosedGate closed, Instant since) {
        gateOpened(since);
        Span span = child(subject, "gate " + closed.gate(), since)
                .setAttribute(TraceKeys.GATE, closed.gate().toString())
                .setAttribute(TraceKeys.OPENS, closed.gate().waitsFor().name().toLowerCase(Locale.ROOT))
                .setAttribute(TraceKeys.REASON, DisplayText.sentences(closed.reason()))
                .startSpan();
        if (closed.stalled()) {
            span.setAttribute(TraceKeys.ERROR, closed.gate().toString());
            span.setStatus(StatusCode.ERROR, "action required: " + closed.gate().docs());
        }
        gate = Optional.of(span);
    }

    void gateOpened(Instant at) {
        gate.ifPresent(span -> span.end(at));
        gate = Optional.empty();
    }

    void done(RolloutSummary summary) {
        rollout.setAttribute(TraceKeys.RESTARTS, summary.restarts());
        rollout.setAttribute(TraceKeys.LEADER_CHANGES, summary.leaderChanges());
        end("done", began.plus(summary.took()));
    }

    /**
     * Ends all open spans.
     *
     * @param outcome how the rollout ended, in one word
     */
    void end(String outcome, Instant at) {
        gateOpened(at);
        restarted.values().forEach(restart -> restart.span().end(at));
        restarted.clear();
        rollout.setAttribute(TraceKeys.OUTCOME, outcome);
        rollout.end(at);
    }

    /**
     * Adds a step's outcome and reason to its span. An applied step gets the reason of the decision.
     *
     * @param decisionReason why the step was chosen
     */
    private record StepOutcome(Span span, String decisionReason) implements Outcome.Visitor<Span> {
        @Override
        public Span visit(Outcome.Applied outcome) {
            return with(outcome, decisionReason);
        }

        @Override
        public Span visit(Outcome.Blocked outcome) {
            return with(outcome, outcome.reason())
                    .setAttribute(TraceKeys.GATE, outcome.gate().toString());
        }

        @Override
        public Span visit(Outcome.SanityTestFailed outcome) {
            return with(outcome, outcome.reason())
                    .setAttribute(TraceKeys.ERROR, outcome.word())
                    .setStatus(StatusCode.ERROR);
        }

        @Override
        public Span visit(Outcome.Stale outcome) {
            return with(outcome, outcome.reason());
        }

        private Span with(Outcome outcome, String reason) {
            return span.setAttribute(TraceKeys.OUTCOME, outcome.word())
                    .setAttribute(TraceKeys.REASON, DisplayText.sentences(reason));
        }
    }
}
