package dev.ensembled.web.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ensembled.client.Ensembles;
import dev.ensembled.client.Person;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SessionsTest {
    private static final EnsembleId KAFKA = new EnsembleId("streaming", "kafka");

    private Instant now = Instant.parse("2026-03-01T12:00:00Z");
    private final Sessions sessions = new Sessions(new Clock() {
        @Override
        public Instant instant() {
            return now;
        }

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            throw new UnsupportedOperationException();
        }
    });
    private final List<String> loggedOut = new ArrayList<>();
    private int asked;

    /** A person who may do everything, and notes each question. */
    private final class Somebody implements Person {
        private final String name;

        Somebody(String name) {
            this.name = name;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public boolean mayRequest(EnsembleId id) {
            asked++;
            return true;
        }

        @Override
        public Ensembles ensembles(String namespace) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {
            loggedOut.add(name);
        }
    }

    private void later(Duration passed) {
        now = now.plus(passed);
    }

    @Test
    void aSessionIsFoundByItsIdOnly() {
        LoginSession ann = sessions.begin(new Somebody("ann"));
        LoginSession bob = sessions.begin(new Somebody("bob"));

        assertThat(sessions.find(ann.id(), true)).contains(ann);
        assertThat(sessions.find("", true)).isEmpty();
        assertThat(ann.id()).isNotEqualTo(bob.id()).hasSizeGreaterThan(40);
        assertThat(ann.sent(ann.formToken())).isTrue();
        assertThat(ann.sent(bob.formToken())).isFalse();
        assertThat(ann.sent(ann.id())).isFalse();
        assertThat(ann.sent(null)).isFalse();

        sessions.end(ann);
        assertThat(sessions.find(ann.id(), true)).isEmpty();
        assertThat(loggedOut).containsExactly("ann");
    }

    @Test
    void aSessionEndsAfterAnHourInWhichOnlyItsPageUpdatedItself() {
        LoginSession ann = sessions.begin(new Somebody("ann"));
        later(Duration.ofMinutes(59));
        assertThat(sessions.find(ann.id(), true)).isPresent();
        later(Duration.ofMinutes(59));
        assertThat(sessions.find(ann.id(), false)).isPresent();
        later(Duration.ofMinutes(1));

        assertThat(sessions.find(ann.id(), true)).isEmpty();
        assertThat(loggedOut).containsExactly("ann");
    }

    @Test
    void aSessionEndsAfterTwelveHoursHoweverMuchItIsUsed() {
        LoginSession ann = sessions.begin(new Somebody("ann"));
        for (int half = 1; half < 24; half++) {
            later(Duration.ofMinutes(30));
            assertThat(sessions.find(ann.id(), true)).isPresent();
        }
        later(Duration.ofMinutes(30));

        sessions.endOld();
        assertThat(loggedOut).containsExactly("ann");
    }

    @Test
    void theSessionThatWasNotUsedForTheLongestTimeMakesRoom() {
        LoginSession ann = sessions.begin(new Somebody("ann"));
        later(Duration.ofSeconds(1));
        sessions.begin(new Somebody("bob"));
        later(Duration.ofSeconds(1));
        sessions.find(ann.id(), true);
        for (int other = 2; other <= Sessions.MAX_SESSIONS; other++) {
            later(Duration.ofSeconds(1));
            sessions.begin(new Somebody("other"));
        }

        assertThat(loggedOut).containsExactly("bob");
        assertThat(sessions.find(ann.id(), true)).isPresent();
    }

    @Test
    void thePlatformIsAskedForRightsAgainAfterSomeSeconds() {
        LoginSession ann = sessions.begin(new Somebody("ann"));
        assertThat(ann.mayRequest(KAFKA, now)).isTrue();
        assertThat(ann.mayRequest(KAFKA, now.plusSeconds(19))).isTrue();
        assertThat(asked).isEqualTo(1);

        ann.mayRequest(KAFKA, now.plusSeconds(20));
        assertThat(asked).isEqualTo(2);
    }

    @Test
    void whatWasDoneIsShownForAMomentAndOnItsPageOnly() {
        LoginSession ann = sessions.begin(new Somebody("ann"));
        ann.done(KAFKA, "paused: streaming/kafka", now);

        assertThat(ann.outcome(KAFKA, now.plusSeconds(29))).contains("paused: streaming/kafka");
        assertThat(ann.outcome(new EnsembleId("streaming", "solr"), now)).isEmpty();
        assertThat(ann.outcome(KAFKA, now.plusSeconds(30))).isEmpty();
    }
}
