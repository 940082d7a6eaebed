package dev.ensembled.reconciler.report;

import dev.ensembled.reconciler.observed.ObjectState;
import dev.ensembled.reconciler.observed.ObjectState.State;
import dev.ensembled.reconciler.plan.RestartReason;
import dev.ensembled.reconciler.rollout.decision.Decision;
import dev.ensembled.reconciler.rollout.decision.Gate;
import dev.ensembled.reconciler.rollout.decision.Step;
import dev.ensembled.reconciler.spec.model.Backup;
import dev.ensembled.reconciler.spec.model.BackupStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.Condition;
import dev.ensembled.reconciler.spec.model.VitalSign;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Derives the events to publish from steps, decisions and conditions. */
public final class Events {

    /** Gates that close in every normal rolling restart. */
    private static final Set<Gate> ROUTINE = Set.of(Gate.SETTLE, Gate.REVISION, Gate.MEMBER_DOWN, Gate.ONE_LEADER);

    /** Gates that close because something went wrong. */
    private static final Set<Gate> FAILURES = Set.of(Gate.REFUSED_BY_API, Gate.CYCLE_FAILED, Gate.MEMBER_HUNG);

    private Events() {}

    /** The events of a step that was taken. */
    public static List<EnsembleEvent> ofStep(Step step) {
        String why = step.reasons().isEmpty() ? "" : ": " + texts(step.reasons());
        return step.kind()
                .event()
                .map(event -> normal(event, step.describe() + why))
                .orElseGet(() -> ofApplied(step.objects()));
    }

    private static List<EnsembleEvent> normal(String reason, String message) {
        return List.of(new EnsembleEvent(false, reason, message));
    }

    private static List<EnsembleEvent> ofApplied(List<ObjectState> objects) {
        List<EnsembleEvent> events = new ArrayList<>();
        String changed = objects.stream()
                .filter(object -> object.state() != State.DRIFTED)
                .map(ObjectState::label)
                .collect(Collectors.joining(", "));
        if (!changed.isEmpty()) {
            events.add(new EnsembleEvent(false, "Applied", "applied " + changed));
        }
        objects.stream()
                .filter(object -> object.state() == State.DRIFTED)
                .map(object ->
                        new EnsembleEvent(true, "DriftRepaired", "restored " + object.label() + ": " + drift(object)))
                .forEach(events::add);
        return events;
    }

    private static String drift(ObjectState object) {
        String change = object.fields().isEmpty() ? "deleted" : String.join(", ", object.fields()) + " changed";
        String hint = object.isWorkload() && object.fields().contains("spec.replicas")
                ? ". To stop all servers, set spec.stopped: true in the ZooKeeperEnsemble; to scale, change its spec.voters"
                : "";
        return (object.changedBy().isEmpty() ? change : change + " by " + object.changedBy()) + hint;
    }

    private static String texts(List<RestartReason> reasons) {
        return reasons.stream().map(RestartReason::text).collect(Collectors.joining(", "));
    }

    /** Returns the events for a decision, unless the previous status already reported it. */
    public static List<EnsembleEvent> ofDecision(EnsembleStatus before, Decision decision) {
        String reported = before.rollout() == null ? null : before.rollout().gate();
        boolean sameGate = decision.closedGate()
                .filter(gate -> gate.toString().equals(reported))
                .isPresent();
        boolean sameStall = sameGate && before.isTrue("Stalled");
        return decision.accept(new Decision.Visitor<>() {
            /** No event here: the step publishes its own once it has been taken. */
            @Override
            public List<EnsembleEvent> visit(Decision.Act act) {
                return List.of();
            }

            @Override
            public List<EnsembleEvent> visit(Decision.Wait wait) {
                return ROUTINE.contains(wait.gate()) || sameGate
                        ? List.of()
                        : List.of(new EnsembleEvent(
                                FAILURES.contains(wait.gate()), "Waiting", wait.gate() + ": " + wait.reason()));
            }

            @Override
            public List<EnsembleEvent> visit(Decision.Stalled stalled) {
                return sameStall ? List.of() : warning("Stalled", stalled.gate() + ": " + stalled.reason());
            }

            @Override
            public List<EnsembleEvent> visit(Decision.Refused refused) {
                return sameStall ? List.of() : warning("Refused", refused.reason());
            }

            @Override
            public List<EnsembleEvent> visit(Decision.Done done) {
                return before.isTrue("Ready")
                        ? List.of()
                        : normal(done.stopped() ? EnsembleStatus.STOPPED : "Settled", done.describe());
            }
        });
    }

    /** Returns the events for findings and backups that are new since the previous status. */
    public static List<EnsembleEvent> ofConditions(EnsembleStatus before, EnsembleStatus now) {
        Stream<List<EnsembleEvent>> findings = Arrays.stream(VitalSign.values())
                .map(sign -> ofCondition(sign.condition(), eventPrefix(sign), before, now));
        Stream<List<EnsembleEvent>> backups =
                Stream.of(ofCondition(Conditions.BACKUP_FAILING, "Backup", before, now), ofBackups(before, now));
        return Stream.concat(findings, backups).flatMap(List::stream).toList();
    }

    /** The prefix and the condition's reason form the event's reason, such as CertificateExpired or HeapFillingUp. */
    private static String eventPrefix(VitalSign sign) {
        return Conditions.camelCase(sign.name().toLowerCase(Locale.ROOT));
    }

    /** Reports a new backup, but not the existing ones that are discovered when backups are first enabled. */
    private static List<EnsembleEvent> ofBackups(EnsembleStatus before, EnsembleStatus now) {
        Optional<Backup> known = Optional.ofNullable(before.backup()).flatMap(BackupStatus::newest);
        return Optional.ofNullable(now.backup())
                .flatMap(BackupStatus::newest)
                .filter(newest -> before.backup() != null && !known.equals(Optional.of(newest)))
                .map(newest ->
                        normal("BackedUp", "made the backup " + newest.time() + " with " + newest.znodes() + " znodes"))
                .orElse(List.of());
    }

    private static List<EnsembleEvent> ofCondition(
            String type, String subject, EnsembleStatus before, EnsembleStatus now) {
        Optional<String> reported = before.condition(type).map(Condition::reason);
        return now.condition(type)
                .filter(condition -> !Optional.of(condition.reason()).equals(reported))
                .map(condition -> warning(subject + condition.reason(), condition.message()))
                .orElse(List.of());
    }

    private static List<EnsembleEvent> warning(String reason, String message) {
        return List.of(new EnsembleEvent(true, reason, message));
    }
}
