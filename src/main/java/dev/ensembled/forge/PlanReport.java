package dev.ensembled.forge;

import dev.ensembled.forge.api.CommitStatus;
import dev.ensembled.forge.api.CommitStatus.State;
import dev.ensembled.reconciler.commitplan.CommitPlan;
import dev.ensembled.reconciler.commitplan.EnsemblePlan;
import dev.ensembled.reconciler.commitplan.PlanMarkdown;
import dev.ensembled.reconciler.commitplan.PlanSummary;

/** Formats the plan of a pull request as a commit status and a comment. */
final class PlanReport {
    private PlanReport() {}

    /** Returns the status for the head commit. A failure names the first validation error or rejection. */
    static CommitStatus status(String context, CommitPlan plan) {
        return switch (plan.result()) {
            case NO_CHANGES -> new CommitStatus(context, State.SUCCESS, "No ensemble changes");
            case CHANGES -> new CommitStatus(context, State.SUCCESS, PlanSummary.of(plan));
            case INVALID -> new CommitStatus(context, State.FAILURE, invalid(plan));
            case REFUSED -> new CommitStatus(context, State.FAILURE, "refused: " + refusal(plan));
        };
    }

    private static String invalid(CommitPlan plan) {
        int more = plan.violations().size() - 1;
        return (more == 0 ? "" : "1 of " + (more + 1) + ": ")
                + plan.violations().get(0);
    }

    private static String refusal(CommitPlan plan) {
        EnsemblePlan refused = plan.ensembles().stream()
                .filter(EnsemblePlan::isRefused)
                .findFirst()
                .orElseThrow();
        return refused.id() + ": " + refused.refusal();
    }

    /**
     * Returns the comment, which begins with the marker. It omits the branch's commit id: otherwise each push to the
     * branch would rewrite the comments on all pull requests, although most plans stay the same.
     */
    static String comment(String marker, CommitPlan plan, String head, String branch) {
        return marker + "\n" + PlanMarkdown.of(plan) + "\n<sub>Plan of " + abbreviated(head) + " merged into "
                + branch(branch) + ". It is updated when it changes.</sub>\n";
    }

    private static String branch(String name) {
        return "<code>" + name.replace("&", "&amp;").replace("<", "&lt;").replace("`", "&#96;") + "</code>";
    }

    /** Abbreviates a commit id for display. */
    static String abbreviated(String commit) {
        return commit.substring(0, 10);
    }
}
