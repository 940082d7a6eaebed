package dev.ensembled.reconciler.cycle;

import dev.ensembled.reconciler.rollout.decision.Gate;

/** An external system was unreachable or rejected the call. The same call may succeed later. */
public class RetryLaterException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public RetryLaterException(String message) {
        super(message);
    }

    public RetryLaterException(String message, Throwable cause) {
        super(message, cause);
    }

    /** The gate to report while an ensemble's cycles fail with this exception. */
    public Gate gate() {
        return Gate.CYCLE_FAILED;
    }
}
