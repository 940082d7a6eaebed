package dev.ensembled.reconciler.rollout.decision;

/** Who opens a closed gate, which determines how soon it is checked again when no change is reported. */
public enum WaitsFor {
    /** Servers, which change state without a notification, and so are polled often. */
    SERVERS,
    /** Controllers and other teams: watches report most of their changes. */
    CONTROLLERS,
    /**
     * A user or the calendar. Nothing changes for hours, and each change is either reported by a watch or known in
     * advance.
     */
    PEOPLE
}
