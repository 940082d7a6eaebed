package dev.ensembled.reconciler.history;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import dev.ensembled.reconciler.observed.Instance;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.observed.Observed;
import dev.ensembled.reconciler.plan.RestartReason;
import dev.ensembled.reconciler.rollout.decision.Step;
import dev.ensembled.reconciler.rollout.decision.StepKind;
import dev.ensembled.reconciler.spec.model.SafeText;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A step that was taken. Unknown values are null.
 *
 * @param kind the machine-readable kind, such as RestartingMember
 * @param step the human-readable description, such as "restart member 2"
 * @param member the id of the affected member; null if the step affects several members or none
 * @param role the member's role before the step, as in {@code status.members[].role}: leader, follower or observer;
 *     null if it was not serving
 * @param instance the UID of the instance terminated by the step, if any
 * @param reasons why the member had to be restarted; empty for other steps
 * @param reason why the step was taken, for display
 * @param startedAt when the step started
 * @param endedAt when the step finished, as defined by {@link History#withCycle}; null while it runs, or if it only
 *     starts a background job
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RecordedStep(
        String kind,
        String step,
        Integer member,
        String role,
        String instance,
        @JsonSetter(nulls = Nulls.AS_EMPTY, contentNulls = Nulls.SKIP) List<RestartReason> reasons,
        String reason,
        Instant startedAt,
        Instant endedAt,
        State state) {

    /** The progress of a step. */
    public enum State {
        /** The restarted member is not serving yet. */
        Running,
        /** The step has finished. If it restarted a member, that member is serving in a new instance. */
        Completed,
        /** The member was restarted again or removed before it resumed serving. */
        Superseded
    }

    private static final int MAX_TEXT_LENGTH = 300;

    public RecordedStep {
        Objects.requireNonNull(kind, "kind");
        Objects.requireNonNull(step, "step");
        Objects.requireNonNull(reason, "reason");
        Objects.requireNonNull(startedAt, "startedAt");
        Objects.requireNonNull(state, "state");
        reasons = List.copyOf(reasons);
    }

    static RecordedStep of(RecordedCycle.TakenStep takenStep, Observed observed) {
        Step step = takenStep.step();
        Optional<Member> member =
                step.affectedMember().flatMap(id -> findMember(observed, id).findFirst());
        boolean isRestart = step.kind().restartsMember();
        boolean isBackgroundJob = step.kind() == StepKind.BackingUp || step.kind() == StepKind.FillingVolumes;
        return new RecordedStep(
                step.kind().name(),
                truncate(step.describe()),
                step.affectedMember().orElse(null),
                member.filter(Member::isServing)
                        .map(servingMember -> servingMember.server().statusRole())
                        .orElse(null),
                member.filter(candidate -> isRestart)
                        .flatMap(Member::instance)
                        .map(Instance::uid)
                        .orElse(null),
                step.reasons(),
                truncate(takenStep.reason()),
                takenStep.startedAt(),
                isRestart || isBackgroundJob ? null : takenStep.endedAt(),
                isRestart ? State.Running : State.Completed);
    }

    /** Returns the duration of the step; empty if it has no end time. */
    public Optional<Duration> duration() {
        return Optional.ofNullable(endedAt).map(end -> Duration.between(startedAt, end));
    }

    /** Returns this step, marked as finished if its member is serving again or has been removed. */
    RecordedStep updateFrom(Observed observed, Instant now) {
        if (state != State.Running) {
            return this;
        }
        if (findMember(observed, member).findAny().isEmpty()) {
            return finish(State.Superseded, now);
        }
        boolean hasRecovered = findMember(observed, member)
                .anyMatch(candidate -> candidate.isServing()
                        && candidate
                                .instance()
                                .filter(currentInstance ->
                                        !currentInstance.uid().equals(instance))
                                .isPresent());
        return hasRecovered ? finish(State.Completed, now) : this;
    }

    /** Returns this step, marked as superseded if it is running and the later step restarts the same member. */
    RecordedStep supersedeIfSameMember(RecordedStep laterStep) {
        return state == State.Running && Objects.equals(member, laterStep.member)
                ? finish(State.Superseded, laterStep.startedAt)
                : this;
    }

    /** Returns this step, marked as superseded if it is still running. */
    RecordedStep supersedeIfRunning(Instant now) {
        return state == State.Running ? finish(State.Superseded, now) : this;
    }

    private RecordedStep finish(State outcome, Instant now) {
        return new RecordedStep(kind, step, member, role, instance, reasons, reason, startedAt, now, outcome);
    }

    private static Stream<Member> findMember(Observed observed, Integer id) {
        return observed.members().stream().filter(candidate -> Objects.equals(candidate.id(), id));
    }

    /** Returns the text on one line, truncated to fit in a list. */
    static String truncate(String text) {
        return SafeText.of(text.length() <= MAX_TEXT_LENGTH ? text : text.substring(0, MAX_TEXT_LENGTH - 3) + "...");
    }
}
