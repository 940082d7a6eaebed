package dev.ensembled.telemetry.progress;

/** The phases of a member's restart, in order. */
public enum RestartPhase {
    /** The platform has accepted the request to terminate the instance. */
    ASKED,
    /** The old instance no longer exists. */
    GONE,
    /** The process of the new instance is running. */
    RUNNING,
    /** The server is serving. */
    SERVING,
    /** The instance is ready, and receives client traffic. */
    READY,
    /** A sanity test passed after the instance became ready. */
    PROVEN
}
