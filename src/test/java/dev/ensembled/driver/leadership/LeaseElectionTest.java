package dev.ensembled.driver.leadership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.ensembled.reconciler.FakeClock;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaseElectionTest {
    private static final LeaseTimes TIMES = LeaseTimes.DEFAULT;
    private static final Instant NOON = Instant.parse("2026-11-28T12:00:00Z");

    private final SharedLease lease = new SharedLease();
    private final Replica first = new Replica("first");
    private final Replica second = new Replica("second");

    /** One replica with the clocks of its own machine. */
    private final class Replica {
        private final LeaseElection election;
        private boolean ready = true;
        private long nanos = System.nanoTime();
        private Instant wall = NOON;

        Replica(String identity) {
            election = new LeaseElection(lease, identity, TIMES, () -> nanos, FakeClock.following(() -> wall));
        }

        void turn() throws IOException {
            election.turn(ready);
        }

        void sleeps(Duration time) {
            nanos += time.toNanos();
            wall = wall.plus(time);
        }

        boolean mayAct() {
            return election.refusal().isEmpty();
        }
    }

    private void time(Duration passed) {
        first.sleeps(passed);
        second.sleeps(passed);
    }

    @Test
    void firstReplicaThatSeesAFreeLeaseLeadsAndTheOtherFollows() throws IOException {
        first.turn();
        second.turn();

        assertThat(first.election.isLeading()).isTrue();
        assertThat(first.mayAct()).isTrue();
        assertThat(second.election.isLeading()).isFalse();
        assertThat(second.election.refusal()).contains("this replica does not lead; first does");
        assertThat(second.election.leader()).contains("first");
    }

    @Test
    void leaderThatRenewsKeepsTheLease() throws IOException {
        first.turn();
        for (int i = 0; i < 100; i++) {
            time(TIMES.retry());
            first.turn();
            second.turn();
            assertThat(first.mayAct()).isTrue();
        }
        assertThat(second.election.isLeading()).isFalse();
    }

    @Test
    void anotherReplicaLeadsOnlyAfterTheWholeDurationWithoutARenewal() throws IOException {
        first.turn();
        second.turn();

        second.sleeps(TIMES.duration().minusMillis(1));
        second.turn();
        assertThat(second.election.isLeading()).isFalse();

        second.sleeps(Duration.ofMillis(1));
        second.turn();
        assertThat(second.election.isLeading()).isTrue();
        assertThat(lease.content.transitions()).isEqualTo(2);
    }

    @Test
    void leaderStopsBeforeAnyOtherReplicaMayLead() throws IOException {
        first.turn();
        second.turn();
        lease.unavailable = true;

        time(TIMES.renewWithin());

        assertThat(first.election.refusal())
                .hasValueSatisfying(reason -> assertThat(reason).contains("was not renewed within 4 s"));
        assertThat(first.election.isLeading()).isTrue();
        // The last call that it began still has the time for it
        assertThat(TIMES.renewWithin().plus(TIMES.call())).isLessThan(TIMES.duration());
    }

    @Test
    void leaderThatWasCutOffActsAgainIfNoOtherReplicaLeads() throws IOException {
        first.turn();
        lease.unavailable = true;
        first.sleeps(TIMES.duration().multipliedBy(2));
        assertThatIOException().isThrownBy(first::turn);
        assertThat(first.mayAct()).isFalse();

        lease.unavailable = false;
        first.turn();

        assertThat(first.mayAct()).isTrue();
        assertThat(lease.content.transitions()).isEqualTo(1);
    }

    @Test
    void leaderThatWasFrozenLosesTheLeaseAndNeverLeadsAgain() throws IOException {
        first.turn();
        second.turn();
        // When the first one and its machine's clocks stand still for longer than the lease
        second.sleeps(TIMES.duration());
        second.turn();
        assertThat(second.mayAct()).isTrue();
        // Then its own clock still permits one call, which the preconditions of the call must stop
        assertThat(first.mayAct()).isTrue();
        // But its next turn finds the other one
        first.turn();
        assertThat(first.election.isLost()).isTrue();
        assertThat(first.mayAct()).isFalse();
        second.sleeps(TIMES.duration());
        first.sleeps(TIMES.duration());
        first.turn();
        assertThat(first.election.isLeading()).isFalse();
        assertThat(lease.content.holder()).contains("second");
    }

    @Test
    void suspendedMachineWhoseMonotonicClockStoodStillMayNotAct() throws IOException {
        first.turn();
        first.wall = first.wall.plus(TIMES.renewWithin());

        assertThat(first.mayAct()).isFalse();
    }

    @Test
    void wallClockThatIsSetNeitherEndsNorProlongsATerm() throws IOException {
        first.turn();
        second.turn();
        // Forward: a renewal repairs it
        first.wall = first.wall.plus(Duration.ofHours(1));
        second.wall = second.wall.plus(Duration.ofDays(1));
        second.turn();
        assertThat(second.election.isLeading()).isFalse();
        first.turn();
        assertThat(first.mayAct()).isTrue();
        // Backward: the monotonic clock still counts
        first.wall = first.wall.minus(Duration.ofDays(2));
        first.nanos += TIMES.renewWithin().toNanos();
        assertThat(first.mayAct()).isFalse();
    }

    @Test
    void ofTwoThatTakeOverAtOnceOneLeads() throws IOException {
        first.turn();
        Replica third = new Replica("third");
        second.turn();
        third.turn();
        second.sleeps(TIMES.duration());
        third.sleeps(TIMES.duration());
        // When the third one writes between the read and the write of the second
        lease.beforeReplace = third::turn;
        second.turn();

        assertThat(second.election.isLeading()).isFalse();
        assertThat(third.election.isLeading()).isTrue();
        assertThat(lease.content.holder()).contains("third");
    }

    @Test
    void releasedLeaseIsTakenOverAtOnce() throws IOException {
        first.turn();
        second.turn();
        first.election.release();
        second.turn();

        assertThat(first.election.refusal()).contains("this replica is stopping");
        assertThat(second.mayAct()).isTrue();
        // And what the first one does later changes nothing
        first.election.release();
        assertThat(lease.content.holder()).contains("second");
    }

    @Test
    void restartOfTheSameReplicaLeadsAtOnce() throws IOException {
        first.turn();
        Replica restarted = new Replica("first");
        restarted.turn();

        assertThat(restarted.mayAct()).isTrue();
        assertThat(lease.content.transitions()).isEqualTo(2);
        // And the process before, if it still were there, has lost
        first.turn();
        assertThat(first.election.isLost()).isTrue();
    }

    @Test
    void hintOfAnotherReplicaIsNoSignOfLifeOfTheLeader() throws IOException {
        first.turn();
        second.turn();
        second.sleeps(TIMES.duration());
        lease.hint("fetch/default", "now");
        second.turn();

        assertThat(second.election.isLeading()).isTrue();
        assertThat(lease.content.hints()).containsKey("fetch/default");
    }

    @Test
    void replicaThatCouldNotActLeavesTheLeaseToAnother() throws IOException {
        first.ready = false;
        first.turn();
        second.turn();

        assertThat(first.election.isLeading()).isFalse();
        assertThat(second.mayAct()).isTrue();
    }

    @Test
    void leaseThatWasReplacedIsNotFreeAtOnce() throws IOException {
        first.turn();
        second.turn();
        // When a person replaces it by the file of the installation
        lease.content =
                new LeaseRecord(Optional.empty(), Duration.ZERO, Optional.empty(), Optional.empty(), 0, Map.of(), "9");
        second.turn();
        assertThat(second.election.isLeading()).isFalse();
        assertThat(first.mayAct()).isTrue();

        second.sleeps(TIMES.duration());
        second.turn();
        assertThat(second.election.isLeading()).isTrue();
    }

    @Test
    void deletedLeaseIsTakenOverWhenItsHolderCanNoLongerAct() throws IOException {
        first.turn();
        second.turn();
        lease.content = null;

        second.turn();
        assertThat(second.mayAct()).isFalse();

        first.sleeps(TIMES.duration());
        second.sleeps(TIMES.duration());
        second.turn();
        assertThat(first.mayAct()).isFalse();
        assertThat(second.mayAct()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {900, 1_600, 3_000, 7_500})
    void leaderActsWithoutAPauseWhileTheStoreAnswersSlowly(int millis) throws IOException {
        lease.beforeAnswer = () -> time(Duration.ofMillis(millis));
        first.turn();

        lease.beforeAnswer = () -> {
            time(Duration.ofMillis(millis));
            assertThat(first.mayAct()).isTrue();
        };
        for (int i = 0; i < 100; i++) {
            time(TIMES.retry());
            first.turn();
        }
    }

    @Test
    void leaseIsAsShortAsBeforeWhenTheStoreIsFastAgain() throws IOException {
        slowTurnOfTheFirst();
        assertThat(lease.content.duration()).isEqualTo(Duration.ofSeconds(32));

        for (int i = 0; i < 120; i++) {
            time(TIMES.retry());
            first.turn();
            assertThat(first.mayAct()).isTrue();
        }

        assertThat(lease.content.duration()).isEqualTo(TIMES.duration());
    }

    /** A replica of an earlier version knows nothing but the duration in the lease. */
    @Test
    void lastCallOfTheLeaderEndsWithinTheDurationThatItWrote() throws IOException {
        slowTurnOfTheFirst();
        Instant renewed = lease.content.renewed().orElseThrow();

        first.sleeps(Duration.between(first.wall, renewed.plus(lease.content.duration()))
                .minus(TIMES.call())
                .minusSeconds(1));

        assertThat(first.mayAct()).isFalse();
    }

    @Test
    void shorterLeaseBindsTheLeaderAlthoughItsAnswerIsLost() throws IOException {
        slowTurnOfTheFirst();
        lease.losesAnswersOfWrites = true;
        // Without any time between them, so that the term of the last answered write is not over
        for (int i = 0; i < 300; i++) {
            assertThatIOException().isThrownBy(first::turn);
        }
        assertThat(lease.content.duration()).isEqualTo(TIMES.duration());

        time(TIMES.renewWithin());

        assertThat(first.mayAct()).isFalse();
    }

    @Test
    void longLeaseThatWasReplacedStillLastsAsLong() throws IOException {
        slowTurnOfTheFirst();
        second.turn();
        Duration written = lease.content.duration();
        lease.content =
                new LeaseRecord(Optional.empty(), Duration.ZERO, Optional.empty(), Optional.empty(), 0, Map.of(), "9");
        second.turn();

        time(written.minusMillis(1));
        second.turn();
        assertThat(second.election.isLeading()).isFalse();
        time(Duration.ofMillis(1));
        second.turn();
        assertThat(second.election.isLeading()).isTrue();
    }

    private void slowTurnOfTheFirst() throws IOException {
        lease.beforeAnswer = () -> time(Duration.ofSeconds(5));
        first.turn();
        lease.beforeAnswer = () -> {};
    }

    /** A lease that several replicas share, with the versions of an API server. */
    private static final class SharedLease implements LeaseStore {
        private interface Interference {
            void happens() throws IOException;
        }

        private static final LeaseRecord CREATED =
                new LeaseRecord(Optional.empty(), Duration.ZERO, Optional.empty(), Optional.empty(), 0, Map.of(), "1");

        private LeaseRecord content = CREATED;
        private boolean unavailable;
        private boolean losesAnswersOfWrites;
        private Runnable beforeAnswer = () -> {};
        private Interference beforeReplace;

        @Override
        public LeaseRecord read() throws IOException {
            check();
            content = content == null ? CREATED : content;
            return content;
        }

        @Override
        public Optional<LeaseRecord> replace(LeaseRecord record) throws IOException {
            check();
            Interference other = beforeReplace;
            beforeReplace = null;
            if (other != null) {
                other.happens();
            }
            if (!content.version().equals(record.version())) {
                return Optional.empty();
            }
            content = with(record, record.hints());
            if (losesAnswersOfWrites) {
                throw new IOException("no answer");
            }
            return Optional.of(content);
        }

        @Override
        public void hint(String key, String value) {
            content = with(content, Map.of(key, value));
        }

        private LeaseRecord with(LeaseRecord record, Map<String, String> hints) {
            return new LeaseRecord(
                    record.holder(),
                    record.duration(),
                    record.acquired(),
                    record.renewed(),
                    record.transitions(),
                    hints,
                    Integer.toString(Integer.parseInt(content.version()) + 1));
        }

        private void check() throws IOException {
            beforeAnswer.run();
            if (unavailable) {
                throw new IOException("the API server is away");
            }
        }

        @Override
        public String place() {
            return "Lease test/ensembled";
        }

        @Override
        public void close() {}
    }
}
