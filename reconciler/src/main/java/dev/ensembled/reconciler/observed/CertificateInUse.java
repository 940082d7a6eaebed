package dev.ensembled.reconciler.observed;

import java.time.Duration;
import java.time.Instant;

/**
 * A certificate with which servers identify themselves.
 *
 * @param use between which clients and servers, as in {@code spec.tls}
 * @param source what people call the Secret or the directory from which it comes
 * @param begins when it became valid
 * @param expires the last moment at which it is valid
 * @param refusal why another certificate that the source has now is not used, and what to do; empty if there is none
 */
public record CertificateInUse(String use, String source, Instant begins, Instant expires, String refusal) {
    /** Enough for people who have to ask others for a certificate. */
    private static final Duration LONGEST_NOTICE = Duration.ofDays(14);

    /** cert-manager renews a certificate when a third of its time is left: with less than this, the renewal has failed. */
    private static final int NOTICE_PART = 5;

    /** Whether the certificate should have been renewed by this time. */
    public boolean isOverdue(Instant now) {
        Duration part = Duration.between(begins, expires).dividedBy(NOTICE_PART);
        Duration notice = part.compareTo(LONGEST_NOTICE) < 0 ? part : LONGEST_NOTICE;
        return now.isAfter(expires.minus(notice));
    }

    public boolean hasExpired(Instant now) {
        return now.isAfter(expires);
    }

    /** What is wrong with a certificate that is overdue, and what to do. */
    public String problem(Instant now) {
        return "the certificate in " + source
                + (hasExpired(now)
                        ? " expired at " + expires + ", so that new connections fail. Renew it: the servers read it"
                                + " again within about three minutes, without a restart"
                        : " expires at " + expires + ": renew it")
                + (refusal.isEmpty() ? "" : ". The content that it has now is not used: " + refusal);
    }
}
