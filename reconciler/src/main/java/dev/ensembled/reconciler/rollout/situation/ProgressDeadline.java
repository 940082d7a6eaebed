package dev.ensembled.reconciler.rollout.situation;

import dev.ensembled.reconciler.observed.Instance;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.observed.Server;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.MemberStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * How long a member may be unavailable before it counts as failed (docs/invariants.md, rule 6). A large data set takes
 * time to sync, so:
 *
 * <ol>
 * <li>Each member gets {@code progressDeadline}. While the leader is syncing a learner, the member also gets the time
 *     to transfer the leader's data at a conservative rate.
 * <li>A member that is still transferring data after that is not considered failed, no matter how slow the transfer is.
 * <li>This extension ends once the member has transferred many times the size of the leader's data. That means its sync
 *     keeps starting over, for example because the leader drops it after {@code initLimit}.
 * <li>A member that finally starts serving gets a fresh deadline to become ready.
 * </ol>
 */
public final class ProgressDeadline {
    /** A conservative transfer rate, far below that of any disk or network. */
    private static final long BYTES_PER_SECOND = 4_000_000;
    /**
     * Even a single sync transfers several times the data size: the learner loads its own data, receives the leader's
     * data, reads it from the socket and writes a snapshot. The snapshot is also larger than the size reported by the
     * leader.
     */
    private static final long MAX_TRANSFER_FACTOR = 10;

    private static final long SPARE_BYTES = 256L << 20;

    /** The highest value that validation accepts. */
    private static final long MAX_INIT_LIMIT = 10_000;

    private final Situation situation;
    private final Member member;

    private ProgressDeadline(Situation situation, Member member) {
        this.situation = situation;
        this.member = member;
    }

    public static ProgressDeadline of(Situation situation, Member member) {
        return new ProgressDeadline(situation, member);
    }

    /** The minimum time that the rollout waits for the member. */
    public Duration duration() {
        return situation.desired().spec().rollout().progressDeadline().plus(dataTransferTime());
    }

    /**
     * Returns the time from which the deadline is measured; empty if the member is ready or has no instance. The timer
     * resets when the member starts serving, even if it is overdue, because it then only needs the platform to mark it
     * ready.
     */
    public Optional<Instant> since() {
        return member.instance()
                .filter(instance -> !instance.ready())
                .map(this::notReadySince)
                .map(notReadySince ->
                        member.isServing() && notReadySince.isBefore(servingSince()) ? servingSince() : notReadySince);
    }

    /**
     * The instance's timestamp comes from the node's clock. If it is in the future, falls back to when the status first
     * showed the member as not ready.
     */
    private Instant notReadySince(Instance instance) {
        return instance.since().isAfter(situation.now())
                ? reportedStatus()
                        .filter(status -> Boolean.FALSE.equals(status.ready()))
                        .map(status -> Instant.parse(status.since()))
                        .orElse(situation.now())
                : instance.since();
    }

    private Optional<MemberStatus> reportedStatus() {
        return situation.observed().status().members().stream()
                .filter(status -> status.id() == member.id() && status.since() != null)
                .findFirst();
    }

    /**
     * Returns when the member started serving. The status is preferred, because the uptime reported by the server
     * includes the time spent syncing.
     */
    private Instant servingSince() {
        return reportedStatus()
                .map(status -> member.server().statusRole().equals(status.role())
                        ? Instant.parse(status.since())
                        : situation.now())
                .or(() -> member.server().serving().map(Server.Serving::since))
                .orElse(situation.now());
    }

    /** Whether the member has missed its deadline, and shows no sign of progress. */
    public boolean hasPassed() {
        return !isProgressing()
                && since().filter(since -> !situation.now().isBefore(since.plus(duration())))
                        .isPresent();
    }

    /** Whether the member is still transferring data, without repeatedly starting over. */
    public boolean isProgressing() {
        return transferredBytes().isPresent() && describeRepeatedSync().isEmpty();
    }

    /** Returns how many bytes the member has transferred, if the transfer is still in progress. */
    public Optional<Long> transferredBytes() {
        return member.instance().flatMap(Instance::transferredBytes);
    }

    /** Returns an explanation if the member's sync keeps starting over; empty otherwise. */
    public Optional<String> describeRepeatedSync() {
        return transferredBytes().flatMap(transferredBytes -> leader().map(Server.Serving::dataBytes)
                .filter(dataBytes -> transferredBytes > MAX_TRANSFER_FACTOR * dataBytes + SPARE_BYTES)
                .map(dataBytes ->
                        "It has transferred " + formatMebibytes(transferredBytes) + ", many times the leader's "
                                + formatMebibytes(dataBytes)
                                + ": its synchronization keeps starting over. The leader drops a learner that takes longer"
                                + " than initLimit; raise initLimit in spec.config"));
    }

    /**
     * Suggests a higher {@code initLimit} for a member that is not serving, if syncing the leader's data may exceed the
     * current limit; empty otherwise.
     */
    public Optional<String> suggestHigherInitLimit() {
        return leader().filter(leader -> member.server().isNotServing()).flatMap(leader -> {
            long tickMillis = setting(leader, "tickTime");
            long limit = setting(leader, "initLimit");
            if (tickMillis == 0 || limit == 0) {
                return Optional.empty();
            }
            long requiredLimit = Math.min(MAX_INIT_LIMIT, leader.dataBytes() / (BYTES_PER_SECOND / 1000) / tickMillis);
            return requiredLimit <= limit
                    ? Optional.empty()
                    : Optional.of("The leader has " + formatMebibytes(leader.dataBytes())
                            + " of data and drops any member whose sync takes longer than initLimit ("
                            + limit * tickMillis / 1000
                            + "s); if the member's log shows that, set spec.config.initLimit to " + requiredLimit);
        });
    }

    /** Returns 0 if the server does not report a number. */
    private static long setting(Server.Serving server, String key) {
        String value = server.settings().getOrDefault(key, "");
        return value.matches("\\d{1,9}") ? Long.parseLong(value) : 0;
    }

    public static String formatMebibytes(long bytes) {
        return (bytes >> 20) + " MiB";
    }

    /**
     * Returns the extra time allowed while a sync is in progress, that is, while the leader has more connected learners
     * than synced ones.
     */
    private Duration dataTransferTime() {
        return member.server().isNotServing()
                ? leader().filter(leader -> leader.learners() > leader.syncedFollowers() + leader.syncedObservers())
                        .map(leader -> Duration.ofSeconds(leader.dataBytes() / BYTES_PER_SECOND))
                        .orElse(Duration.ZERO)
                : Duration.ZERO;
    }

    private Optional<Server.Serving> leader() {
        return situation.observed().leader().flatMap(leader -> leader.server().serving());
    }
}
