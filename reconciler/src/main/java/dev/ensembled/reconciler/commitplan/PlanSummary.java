package dev.ensembled.reconciler.commitplan;

import dev.ensembled.reconciler.commitplan.EnsemblePlan.Action;
import dev.ensembled.reconciler.plan.RestartReason;
import dev.ensembled.reconciler.rollout.decision.Gate;
import dev.ensembled.reconciler.rollout.decision.StepKind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The short texts that all renderings of a plan share. */
public final class PlanSummary {
    private static final long MINUTE = 60;
    private static final String WINDOW = Gate.WINDOW.toString();

    private static final Map<Action, String> ACTIONS = new EnumMap<>(Map.of(
            Action.REFUSE, "refused",
            Action.REMOVE, "removed",
            Action.AWAIT_REMOVAL, "kept until the removal is confirmed",
            Action.CREATE, "created",
            Action.UPDATE, "changed",
            Action.ORPHAN, "orphaned (keeps running)",
            Action.HOLD, "held",
            Action.KEEP, "unchanged"));

    private PlanSummary() {}

    /** Returns one line about the whole plan. */
    public static String of(CommitPlan plan) {
        String counts = counts(plan);
        return switch (plan.result()) {
            case NO_CHANGES -> "Nothing to do";
            case CHANGES -> "Plan: " + counts;
            case INVALID -> "Invalid: " + count(plan.violations().size(), "violation") + joined(counts);
            case REFUSED -> "Refused: " + counts;
        };
    }

    private static String joined(String counts) {
        return counts.isEmpty() ? "" : "; " + counts;
    }

    private static String counts(CommitPlan plan) {
        Map<Action, Long> actions = plan.ensembles().stream()
                .filter(EnsemblePlan::changesAnything)
                .collect(Collectors.groupingBy(
                        EnsemblePlan::action, () -> new EnumMap<>(Action.class), Collectors.counting()));
        List<String> parts = new ArrayList<>();
        actions.forEach((action, number) -> parts.add(count(number, "ensemble") + " " + ACTIONS.get(action)));
        long restarts =
                plan.ensembles().stream().mapToLong(EnsemblePlan::restarts).sum();
        if (restarts > 0) {
            parts.add(count(restarts, "restart"));
        }
        long outages = plan.ensembles().stream().filter(PlanSummary::isOutage).count();
        if (outages > 0) {
            parts.add(count(outages, "outage"));
        }
        return String.join(", ", parts);
    }

    /** Returns what happens to an ensemble, in a few words. */
    public static String of(EnsemblePlan plan) {
        long restarts = plan.restarts();
        long later = plan.afterGate() == null ? 0 : plan.afterGate().restarts();
        String steps = restarts == 0 ? "" : ", " + count(restarts, "restart");
        String held = later == 0
                ? ""
                : ", " + count(later, restarts == 0 ? "restart" : "more restart") + " " + condition(plan.afterGate());
        String stop = stopOrStart(plan);
        boolean quiet = plan.action() == Action.UPDATE && restarts == 0 && later == 0 && stop.isEmpty();
        return ACTIONS.get(plan.action()) + (quiet ? ", no restart" : stop + steps + held);
    }

    private static String stopOrStart(EnsemblePlan plan) {
        if (isOutage(plan)) {
            return ", OUTAGE: all servers stop";
        }
        if (takes(plan, StepKind.KeepingStopped)) {
            return ", no server runs";
        }
        return takes(plan, StepKind.StartingServers) ? ", all servers start" : "";
    }

    /**
     * Also true if the planned steps end before the stop, for example at a member that is down. An approval is then all
     * that the stop needs.
     */
    private static boolean isOutage(EnsemblePlan plan) {
        boolean requestsStop = plan.changes().stream()
                .anyMatch(change -> change.path().equals("stopped") && "true".equals(change.after()));
        return takes(plan, StepKind.StoppingServers)
                || (requestsStop
                        && plan.action() == Action.UPDATE
                        && !plan.isRefused()
                        && !takes(plan, StepKind.KeepingStopped));
    }

    /** Whether the plan has a step of this kind, before or after a gate. */
    private static boolean takes(EnsemblePlan plan, StepKind kind) {
        return Stream.concat(
                        plan.steps().stream(),
                        Stream.ofNullable(plan.afterGate()).flatMap(after -> after.steps().stream()))
                .anyMatch(step -> step.kind().equals(kind.name()));
    }

    /** Returns the condition under which the steps after a gate are taken. */
    private static String condition(PlannedContinuation after) {
        return "once " + gates(after) + (after.gates().size() == 1 ? " is open" : " are open");
    }

    /** Returns the title for the steps after a gate. */
    public static String of(PlannedContinuation after) {
        return "As if " + gates(after) + " were open";
    }

    private static String gates(PlannedContinuation after) {
        return (after.gates().size() == 1 ? "the gate " : "the gates ") + String.join(", ", after.gates());
    }

    /** Returns how a rollout would end, in a few words. */
    public static String of(PlannedEnding ending) {
        String gate = ending.gate() == null ? "" : " at the gate " + ending.gate();
        return switch (ending.kind()) {
            case DONE -> "done";
            case HELD -> "Would be held" + gate;
            case STALLED -> "Would be held" + gate + " until you act";
            case REFUSED -> "Would be refused";
        };
    }

    /** Returns the reasons for a restart; empty for other steps. */
    public static String why(PlannedStep step) {
        return step.reasons().isEmpty()
                ? ""
                : step.reasons().stream().map(RestartReason::text).collect(Collectors.joining(", "));
    }

    /** Returns how long a restart is expected to take; empty for other steps. */
    public static String takes(PlannedStep step) {
        if (!step.restart()) {
            return "";
        }
        return step.expectedSeconds() == null ? "unknown" : "about " + duration(step.expectedSeconds());
    }

    /** Describes a timed wait: with its end time for a maintenance window, and with its duration for other gates. */
    public static String of(PlannedStep.TimedGate wait) {
        return wait.gate() + (WINDOW.equals(wait.gate()) ? ", until " + wait.until() : ", " + duration(wait.seconds()));
    }

    /** Returns a duration in seconds, or in minutes and seconds. */
    public static String duration(long seconds) {
        return seconds < MINUTE ? seconds + " s" : seconds / MINUTE + " min " + seconds % MINUTE + " s";
    }

    private static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
