package dev.ensembled.web.session;

import dev.ensembled.client.AuthenticatedUser;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The session of one user in one browser. Thread-safe. */
public final class LoginSession {
    /** Permissions are cached, because the page is fetched again whenever its ensemble changes. */
    private static final Duration PERMISSION_TTL = Duration.ofSeconds(20);

    private static final Duration OUTCOME_TTL = Duration.ofSeconds(30);

    private final String id;
    private final String formToken;
    private final AuthenticatedUser person;
    private final Instant createdAt;
    private final Map<EnsembleId, Permission> permissions = new ConcurrentHashMap<>();
    private volatile Instant used;
    private volatile Outcome outcome;

    private record Permission(boolean allowed, Instant checkedAt) {
        boolean isFresh(Instant now) {
            return now.isBefore(checkedAt.plus(PERMISSION_TTL));
        }
    }

    private record Outcome(EnsembleId ensemble, String text, Instant at) {}

    LoginSession(String id, String formToken, AuthenticatedUser person, Instant now) {
        this.id = id;
        this.formToken = formToken;
        this.person = person;
        this.createdAt = now;
        this.used = now;
    }

    /** The secret session id, which the cookie holds. */
    public String id() {
        return id;
    }

    /** The CSRF token that each form includes. */
    public String formToken() {
        return formToken;
    }

    public AuthenticatedUser person() {
        return person;
    }

    /** Whether a submitted CSRF token belongs to this session. */
    public boolean sent(String token) {
        return token != null
                && MessageDigest.isEqual(
                        formToken.getBytes(StandardCharsets.UTF_8), token.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Whether the user may make requests for an ensemble. The platform's answer is cached briefly.
     *
     * @throws dev.ensembled.client.TargetException if the permission cannot be checked now
     */
    public boolean mayRequest(EnsembleId ensemble, Instant now) {
        Permission cached = permissions.get(ensemble);
        if (cached != null && cached.isFresh(now)) {
            return cached.allowed();
        }
        permissions.values().removeIf(permission -> !permission.isFresh(now));
        boolean allowed = person.mayRequest(ensemble);
        permissions.put(ensemble, new Permission(allowed, now));
        return allowed;
    }

    /** Stores the result of a request, for display on the ensemble's page. */
    public void done(EnsembleId ensemble, String text, Instant now) {
        outcome = new Outcome(ensemble, text, now);
    }

    /** Returns the result of the last request for an ensemble, if it is recent. */
    public Optional<String> outcome(EnsembleId ensemble, Instant now) {
        return Optional.ofNullable(outcome)
                .filter(last -> last.ensemble().equals(ensemble))
                .filter(last -> now.isBefore(last.at().plus(OUTCOME_TTL)))
                .map(Outcome::text);
    }

    void use(Instant now) {
        used = now;
    }

    Instant used() {
        return used;
    }

    boolean isExpired(Instant now) {
        return !now.isBefore(createdAt.plus(Sessions.MAX_LIFETIME)) || !now.isBefore(used.plus(Sessions.IDLE_TIMEOUT));
    }
}
