package dev.ensembled.reconciler.cycle;

/**
 * A write conflict: a different writer changed the state on which the write was based, so nothing was written. The
 * caller should observe and decide again. A single conflict is not a failure.
 */
public final class WriteConflictException extends RetryLaterException {
    private static final long serialVersionUID = 1;

    public WriteConflictException(String message, Throwable cause) {
        super(message, cause);
    }
}
