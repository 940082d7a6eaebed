package dev.ensembled.reconciler.spec.yaml;

/** A position in a file. Lines and columns start at 1. */
public record Location(int line, int column) {
    /** The beginning of a file. */
    public static final Location START = new Location(1, 1);
}
