package dev.ensembled.reconciler.desired;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.TreeMap;

/**
 * Where newly started servers keep their transaction log.
 *
 * <p>Moving the log to its own volume takes one rolling restart, and moving it back takes two. In the first, each
 * server moves its log to the data volume; in the second, it unmounts the log volume. Only then can the StatefulSet
 * drop the claim template. Otherwise a server that restarted for an unrelated reason would not find its log.
 */
public enum LogVolume {
    /** On the data volume. */
    SHARED,
    /** On its own volume. */
    OWN,
    /** On the data volume, with the log volume still mounted so that {@code start.sh} can move the log off it. */
    LEAVING;

    /** The aspect of a revision whose servers still mount the log volume but no longer write to it. */
    private static final String ASPECT = "log-volume";

    /** Returns the layout that the spec asks for. */
    public static LogVolume of(Desired desired) {
        return desired.spec().storage().log() == null ? SHARED : OWN;
    }

    /**
     * Returns the layout to use now on the way to this one, given whether the StatefulSet has a claim template for the
     * log.
     */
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

    /** Returns the given aspects plus the one that marks {@link #LEAVING}. */
    public static Map<String, String> leaving(Map<String, String> aspects) {
        Map<String, String> leaving = new TreeMap<>(aspects);
        leaving.put(ASPECT, LEAVING.name());
        return leaving;
    }

    /** Whether the servers of a revision with these aspects have moved their log off the log volume. */
    public static boolean hasLeft(Map<String, String> aspects) {
        return aspects.containsKey(ASPECT);
    }
}
