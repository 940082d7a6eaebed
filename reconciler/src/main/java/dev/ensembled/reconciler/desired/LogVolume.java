package dev.ensembled.reconciler.desired;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.TreeMap;

/**
 * Where servers that start now have their transaction log.
 *
 * <p>It gets its own volume in one roll, and leaves it in two: in the first one, each server moves its log to the volume of the snapshots, and in the
 * second one it lets go of its own volume. Only then can the StatefulSet do without the claim template, since a server that
 * restarts for another reason would not find its log.
 */
public enum LogVolume {
    /** On the volume of the snapshots. */
    SHARED,
    /** On its own volume. */
    OWN,
    /** On the volume of the snapshots, to which {@code start.sh} moves it from its own volume. */
    LEAVING;

    /** The aspect of a revision whose servers have left the volume of the log, and still mount it. */
    private static final String ASPECT = "log-volume";

    /** Returns the layout that the spec asks for. */
    public static LogVolume of(Desired desired) {
        return desired.spec().storage().log() == null ? SHARED : OWN;
    }

    /** Returns the layout that leads to this one in a StatefulSet with or without the claim template for the log. */
    public LogVolume now(boolean hasClaimTemplate) {
        if (!hasClaimTemplate) {
            return SHARED;
        }
        return this == OWN ? OWN : LEAVING;
    }

    /**
     * Whether the server of a pod with this layout is known to have its log on the data volume, so that its log volume can be dropped. A
     * server moves its log when it starts, which is certain only once it is ready.
     */
    public boolean hasLogOnDataVolume(boolean ready) {
        return this == SHARED || (this == LEAVING && ready);
    }

    /** Adds the aspect to a pod template. */
    void markIn(ObjectNode template) {
        if (this == LEAVING) {
            Aspects.put(template, ASPECT, name());
        }
    }

    /** Returns the aspects of a revision whose servers leave the volume of the log. */
    public static Map<String, String> leaving(Map<String, String> aspects) {
        Map<String, String> leaving = new TreeMap<>(aspects);
        leaving.put(ASPECT, LEAVING.name());
        return leaving;
    }

    /** Whether a server of a revision with these aspects has left the volume of the log. */
    public static boolean hasLeft(Map<String, String> aspects) {
        return aspects.containsKey(ASPECT);
    }
}
