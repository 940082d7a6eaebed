package dev.ensembled.reconciler.observed;

/**
 * The identity and version of an observed object. A write that is based on the observation uses them as its
 * precondition.
 *
 * @param uid the object's UID; empty if the object did not exist, or if the platform has no UIDs
 * @param content changes whenever any part of the object other than its status changes
 */
public record ObjectVersion(String uid, String content) {
    /** The object did not exist. */
    public static final ObjectVersion NONE = new ObjectVersion("", "");

    /** Whether the object existed. */
    public boolean exists() {
        return !uid.isEmpty();
    }
}
