package dev.ensembled.reconciler.rollout.decision;

/** Who opens a closed gate, which determines how soon it is checked again when no change is reported. */
public enum WaitsFor {
    /** ZooKeeper servers. They change state without notification, so they are polled frequently. */
    SERVERS,
    /** Controllers and other teams. Most of their changes are reported by watches. */
    CONTROLLERS,
    /**
     * A user or the calendar. Nothing changes for hours, and each change is either reported by a watch or known in
     * advance.
     */
    PEOPLE
}
