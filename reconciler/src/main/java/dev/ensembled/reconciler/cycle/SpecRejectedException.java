package dev.ensembled.reconciler.cycle;

/** The store rejects a spec permanently, for example because the change from the stored spec is not allowed. */
public final class SpecRejectedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public SpecRejectedException(String message, Throwable cause) {
        super(message, cause);
    }
}
