package dev.ensembled.reconciler.rollout.situation;

import dev.ensembled.reconciler.observed.Instance;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.rollout.decision.Fingerprint;
import dev.ensembled.reconciler.spec.model.FailedSanityTest;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;

/** Answers questions about the failed sanity test that the status records. */
public final class SanityFailures {
    /** Long enough for one more complete test, so that a single chance failure does not make a member a suspect. */
    public static final Duration MINIMUM_FAILURE = Duration.ofSeconds(10);

    private SanityFailures() {}

    /** Whether the servers with which the last test failed had passed it before an election. */
    public static boolean passedBefore(Situation situation) {
        FailedSanityTest failed = situation.observed().status().memory().failedSanityTest();
        return failed != null && passedBefore(situation, failed);
    }

    public static boolean passedBefore(Situation situation, FailedSanityTest failed) {
        return situation.proof().hasSameServers(Fingerprint.parse(failed.fingerprint()));
    }

    /** Whether the last test failed through this member, or through a previous instance of it. */
    public static boolean failsThrough(Situation situation, Member member) {
        FailedSanityTest failed = situation.observed().status().memory().failedSanityTest();
        return failed != null && Objects.equals(failed.member(), member.id());
    }

    /** Whether more than one test has failed through the current instance of a member. */
    public static boolean keepsFailingThrough(Situation situation, Member member) {
        FailedSanityTest failed = situation.observed().status().memory().failedSanityTest();
        return failsThrough(situation, member)
                && failed.since() != null
                && tookPart(member, failed)
                && !situation.now().isBefore(Instant.parse(failed.since()).plus(MINIMUM_FAILURE));
    }

    /**
     * Whether the test was failing repeatedly through a member's current instance before a different instance went
     * down. A single failure proves nothing, because that outage may have caused it.
     */
    public static boolean keptFailing(Situation situation, Member member, Instance down) {
        FailedSanityTest failed = situation.observed().status().memory().failedSanityTest();
        return failsThrough(situation, member)
                && failed.since() != null
                && tookPart(member, failed)
                && !down.since().isBefore(Instant.parse(failed.since()).plus(MINIMUM_FAILURE));
    }

    /** The status has the time of the first failure in whole seconds. */
    public static boolean tookPart(Member member, FailedSanityTest failed) {
        Instant failedFirst = Instant.parse(failed.since()).plusSeconds(1);
        return member.instance()
                .filter(instance -> instance.created().isBefore(failedFirst))
                .isPresent();
    }
}
