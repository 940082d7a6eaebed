package dev.ensembled.forge;

import dev.ensembled.forge.api.PullRequest;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Tracks which proposals need a plan: those that changed since their last plan, and failed ones that are due for a
 * retry. The longest waiting goes first, so a proposal that changes constantly cannot starve the others. Not
 * thread-safe.
 */
final class PlanQueue {
    /** After this many failures, the failure is reported and retries slow down. */
    private static final int FAST_ATTEMPTS = 3;

    private static final Duration SLOW_RETRY_DELAY = Duration.ofMinutes(10);
    private static final Turn NONE = new Turn("", Optional.empty(), 0, 0, Instant.MIN);

    private final Clock clock;
    private final Map<String, Turn> turns = new HashMap<>();
    private long plans;

    PlanQueue(Clock clock) {
        this.clock = clock;
    }

    /**
     * A pull request or merge group.
     *
     * @param name identifies the proposal, even when its head moves
     * @param head the full id of its last commit
     * @param pullRequest empty for a merge group
     */
    record Proposal(String name, String head, Optional<PullRequest> pullRequest) {
        static Proposal of(PullRequest pullRequest) {
            return new Proposal("pull request " + pullRequest.number(), pullRequest.head(), Optional.of(pullRequest));
        }

        static Proposal ofMergeGroup(String head) {
            return new Proposal("merge group " + head, head, Optional.empty());
        }
    }

    /**
     * The last attempt to plan a proposal.
     *
     * @param base the commit of the branch; empty if the result does not depend on it
     * @param order a sequence number that increases with each attempt
     * @param failures the number of failed attempts with the same commits
     * @param next when to retry with the same commits; {@link Instant#MAX} if a retry would give the same result
     */
    private record Turn(String head, Optional<String> base, long order, int failures, Instant next) {
        boolean matches(Proposal proposal, String branch) {
            return head.equals(proposal.head())
                    && base.filter(commit -> !commit.equals(branch)).isEmpty();
        }
    }

    /** Returns the due proposals in order, and forgets those that no longer exist. */
    List<Proposal> due(List<Proposal> existing, String branch) {
        turns.keySet().retainAll(existing.stream().map(Proposal::name).collect(Collectors.toSet()));
        return existing.stream()
                .filter(proposal -> !last(proposal).matches(proposal, branch)
                        || !clock.instant().isBefore(last(proposal).next()))
                .sorted(Comparator.comparingLong(proposal -> last(proposal).order()))
                .toList();
    }

    /**
     * Records a result, which stays valid until the head or the branch moves.
     *
     * @param branch the commit of the branch; empty if the result does not depend on it
     */
    void done(Proposal proposal, Optional<String> branch) {
        put(proposal, branch, 0, Instant.MAX);
    }

    /** Requeues last a proposal that was skipped for an unrelated reason. */
    void postponed(Proposal proposal, String branch) {
        put(proposal, Optional.of(branch), failures(proposal, branch), clock.instant());
    }

    /** Records a retryable failure, and returns whether it should be reported to the user. */
    boolean failed(Proposal proposal, String branch) {
        int failures = failures(proposal, branch) + 1;
        boolean exhausted = failures >= FAST_ATTEMPTS;
        put(
                proposal,
                Optional.of(branch),
                failures,
                exhausted ? clock.instant().plus(SLOW_RETRY_DELAY) : clock.instant());
        return exhausted;
    }

    private int failures(Proposal proposal, String branch) {
        Turn last = last(proposal);
        return last.matches(proposal, branch) ? last.failures() : 0;
    }

    private Turn last(Proposal proposal) {
        return turns.getOrDefault(proposal.name(), NONE);
    }

    private void put(Proposal proposal, Optional<String> branch, int failures, Instant next) {
        turns.put(proposal.name(), new Turn(proposal.head(), branch, ++plans, failures, next));
    }
}
