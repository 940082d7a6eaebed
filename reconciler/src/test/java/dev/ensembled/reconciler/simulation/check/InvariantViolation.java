package dev.ensembled.reconciler.simulation.check;

/** Thrown when an invariant is violated. */
public final class InvariantViolation extends RuntimeException {
    private static final long serialVersionUID = 1;

    public InvariantViolation(String property) {
        super(property, null, false, false);
    }
}
