package dev.ensembled.web.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ensembled.client.AuthenticatedUser;
import dev.ensembled.client.Ensembles;
import dev.ensembled.reconciler.FakeClock;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SessionsTest {
    private static final EnsembleId KAFKA = new EnsembleId("streaming", "kafka");

    private Instant now = Instant.parse("2026-03-01T12:00:00Z");
    private final Sessions sessions = new Sessions(FakeClock.following(() -> now));
    private final List<String> loggedOut = new ArrayList<>();
    private int permissionChecks;

    /** A fake user with full permissions that counts how often they are checked. */
    private final class FakeUser implements AuthenticatedUser {
        private final String name;

        FakeUser(String name) {
            this.name = name;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public boolean mayRequest(EnsembleId id) {
            permissionChecks++;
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

    private void advanceClock(Duration elapsed) {
        now = now.plus(elapsed);
    }

    @Test
    void sessionLookupRequiresTheExactId() {
        LoginSession ann = sessions.create(new FakeUser("ann"));
        LoginSession bob = sessions.create(new FakeUser("bob"));

        assertThat(sessions.find(ann.id(), true)).contains(ann);
        assertThat(sessions.find("", true)).isEmpty();
        assertThat(ann.id()).isNotEqualTo(bob.id()).hasSizeGreaterThan(40);
        assertThat(ann.isValidFormToken(ann.formToken())).isTrue();
        assertThat(ann.isValidFormToken(bob.formToken())).isFalse();
        assertThat(ann.isValidFormToken(ann.id())).isFalse();
        assertThat(ann.isValidFormToken(null)).isFalse();

        sessions.end(ann);
        assertThat(sessions.find(ann.id(), true)).isEmpty();
        assertThat(loggedOut).containsExactly("ann");
    }

    @Test
    void sessionExpiresAfterAnHourOfOnlyAutomaticRefreshes() {
        LoginSession ann = sessions.create(new FakeUser("ann"));
        advanceClock(Duration.ofMinutes(59));
        assertThat(sessions.find(ann.id(), true)).isPresent();
        advanceClock(Duration.ofMinutes(59));
        assertThat(sessions.find(ann.id(), false)).isPresent();
        advanceClock(Duration.ofMinutes(1));

        assertThat(sessions.find(ann.id(), true)).isEmpty();
        assertThat(loggedOut).containsExactly("ann");
    }

    @Test
    void sessionExpiresAfterTwelveHoursEvenIfActive() {
        LoginSession ann = sessions.create(new FakeUser("ann"));
        for (int halfHours = 1; halfHours < 24; halfHours++) {
            advanceClock(Duration.ofMinutes(30));
            assertThat(sessions.find(ann.id(), true)).isPresent();
        }
        advanceClock(Duration.ofMinutes(30));

        sessions.removeExpired();
        assertThat(loggedOut).containsExactly("ann");
    }

    @Test
    void leastRecentlyUsedSessionIsEvicted() {
        LoginSession ann = sessions.create(new FakeUser("ann"));
        advanceClock(Duration.ofSeconds(1));
        sessions.create(new FakeUser("bob"));
        advanceClock(Duration.ofSeconds(1));
        sessions.find(ann.id(), true);
        for (int other = 2; other <= Sessions.MAX_SESSIONS; other++) {
            advanceClock(Duration.ofSeconds(1));
            sessions.create(new FakeUser("other"));
        }

        assertThat(loggedOut).containsExactly("bob");
        assertThat(sessions.find(ann.id(), true)).isPresent();
    }

    @Test
    void permissionsAreCachedBriefly() {
        LoginSession ann = sessions.create(new FakeUser("ann"));
        assertThat(ann.mayRequest(KAFKA, now)).isTrue();
        assertThat(ann.mayRequest(KAFKA, now.plusSeconds(19))).isTrue();
        assertThat(permissionChecks).isEqualTo(1);

        ann.mayRequest(KAFKA, now.plusSeconds(20));
        assertThat(permissionChecks).isEqualTo(2);
    }

    @Test
    void requestOutcomeIsShownBrieflyAndOnlyOnItsPage() {
        LoginSession ann = sessions.create(new FakeUser("ann"));
        ann.recordOutcome(KAFKA, "paused: streaming/kafka", now);

        assertThat(ann.outcome(KAFKA, now.plusSeconds(29))).contains("paused: streaming/kafka");
        assertThat(ann.outcome(new EnsembleId("streaming", "solr"), now)).isEmpty();
        assertThat(ann.outcome(KAFKA, now.plusSeconds(30))).isEmpty();
    }
}
