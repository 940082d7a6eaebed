package dev.ensembled.reconciler.rollout.situation;

import dev.ensembled.reconciler.observed.Instance;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.observed.Server;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.MemberStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * How long a member may be unavailable before it has failed (docs/invariants.md, rule 6). Large data takes time, so:
 *
 * <ol>
 *   <li>each member has {@code progressDeadline}, and while the leader feeds a learner, also the time that the leader's
 *       data takes at a rate that any disk and network reaches;
 *   <li>a member that still moves data after that is late and has not failed, however slow it is;
 *   <li>unless it has moved many times the data of the leader: then it starts over repeatedly, as when the leader drops
 *       it after {@code initLimit};
 *   <li>a member that serves at last gets that time once more to become ready.
 * </ol>
 */
public final class ProgressDeadline {
    /** Far less than any disk or network reaches. */
    private static final long BYTES_PER_SECOND = 4_000_000;
    /**
     * A learner reads its own data, receives the leader's data, reads it from its socket and writes it as a snapshot,
     * in which it takes more room than the leader's own estimate.
     */
    private static final long MAX_TIMES_OF_DATA = 10;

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

    /** The time for which the rollout waits for the member in any case. */
    public Duration duration() {
        return situation.desired().spec().rollout().progressDeadline().plus(timeForData());
    }

    /**
     * The time from which the deadline counts; empty if the member is ready, or has no instance. When a member serves,
     * only its platform still has to notice, so the time counts from then, however late the member is.
     */
    public Optional<Instant> since() {
        return member.instance()
                .filter(instance -> !instance.ready())
                .map(this::notReadySince)
                .map(notReadySince ->
                        member.serves() && notReadySince.isBefore(servingSince()) ? servingSince() : notReadySince);
    }

    /** The node's clock dates this. If that is in the future, the time counts at which it was first reported. */
    private Instant notReadySince(Instance instance) {
        return instance.since().isAfter(situation.now())
                ? reported()
                        .filter(status -> Boolean.FALSE.equals(status.ready()))
                        .map(status -> Instant.parse(status.since()))
                        .orElse(situation.now())
                : instance.since();
    }

    private Optional<MemberStatus> reported() {
        return situation.observed().status().members().stream()
                .filter(status -> status.id() == member.id() && status.since() != null)
                .findFirst();
    }

    /**
     * Since when the member has served. The time in the status is preferred, because the one that a server reports begins when it
     * started to sync.
     */
    private Instant servingSince() {
        return reported()
                .map(status -> member.server().describe().equals(status.role())
                        ? Instant.parse(status.since())
                        : situation.now())
                .or(() -> member.server().serving().map(Server.Serving::since))
                .orElse(situation.now());
    }

    /** Whether the member has not been ready by its deadline, and no sign says that it is only late. */
    public boolean hasPassed() {
        return !isProgressing()
                && since().filter(since -> !situation.now().isBefore(since.plus(duration())))
                        .isPresent();
    }

    /** Whether the member still moves data, and does not start over repeatedly. */
    public boolean isProgressing() {
        return moved().isPresent() && repeatedSync().isEmpty();
    }

    /** How many bytes the member has moved, if it still moves data. */
    public Optional<Long> moved() {
        return member.instance().flatMap(Instance::moved);
    }

    /** Describes a member that fetches the leader's data again and again; empty if it does not. */
    public Optional<String> repeatedSync() {
        return moved().flatMap(moved -> leader().map(Server.Serving::dataBytes)
                .filter(data -> moved > MAX_TIMES_OF_DATA * data + SPARE_BYTES)
                .map(data -> "It has moved " + mebibytes(moved) + ", many times the leader's " + mebibytes(data)
                        + ": its synchronization starts over repeatedly. The leader drops a learner that takes longer"
                        + " than initLimit; raise initLimit in spec.config"));
    }

    /** Suggests a higher {@code initLimit} to a member that does not serve, if the leader's data may need it; empty otherwise. */
    public Optional<String> tightInitLimit() {
        return leader().filter(leader -> member.server().isNotServing()).flatMap(leader -> {
            long tickMillis = setting(leader, "tickTime");
            long limit = setting(leader, "initLimit");
            if (tickMillis == 0 || limit == 0) {
                return Optional.empty();
            }
            long needed = Math.min(MAX_INIT_LIMIT, leader.dataBytes() / (BYTES_PER_SECOND / 1000) / tickMillis);
            return needed <= limit
                    ? Optional.empty()
                    : Optional.of("The leader has " + mebibytes(leader.dataBytes())
                            + ", and drops a member whose sync takes longer than initLimit ("
                            + limit * tickMillis / 1000
                            + "s); if the member's log shows that, set spec.config.initLimit to " + needed);
        });
    }

    /** Returns 0 if the server does not report a number. */
    private static long setting(Server.Serving server, String key) {
        String value = server.settings().getOrDefault(key, "");
        return value.matches("\\d{1,9}") ? Long.parseLong(value) : 0;
    }

    public static String mebibytes(long bytes) {
        return (bytes >> 20) + " MiB";
    }

    /** While the leader feeds more learners than are in sync, one of them still fetches the leader's data. */
    private Duration timeForData() {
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
