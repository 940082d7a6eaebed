package dev.ensembled.reconciler.cycle;

import dev.ensembled.reconciler.rollout.decision.Gate;

/** An external system could not be reached or prevented the call; the same call may work later. */
public class RetryLaterException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public RetryLaterException(String message) {
        super(message);
    }

    public RetryLaterException(String message, Throwable cause) {
        super(message, cause);
    }

    /** The gate that holds an ensemble while its cycles end with this exception. */
    public Gate gate() {
        return Gate.CYCLE_FAILED;
    }
}
