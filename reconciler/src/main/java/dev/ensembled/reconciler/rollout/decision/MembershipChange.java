package dev.ensembled.reconciler.rollout.decision;

import dev.ensembled.reconciler.observed.Membership;

/** How a reconfiguration changes the committed membership. */
public enum MembershipChange {
    JOIN,
    REMOVE,
    PROMOTE,
    DEMOTE,
    /** Changes groups or weights without changing any member. */
    CHANGE_WEIGHTS,
    CLOSE_PLAIN_PORT,
    OPEN_PLAIN_PORT;

    /** Whether the change affects all members. */
    boolean affectsAllMembers() {
        return this == CHANGE_WEIGHTS || this == CLOSE_PLAIN_PORT || this == OPEN_PLAIN_PORT;
    }

    /**
     * Returns a human-readable description of the change.
     *
     * @param member the changed member, unless the change affects all members
     * @param newMembership the next membership
     */
    String describe(int member, Membership newMembership) {
        return switch (this) {
            case JOIN ->
                "join member " + member + " as "
                        + (newMembership.voters().contains(member) ? "a voter" : "an observer");
            case REMOVE -> "remove member " + member + " from the membership";
            case PROMOTE -> "promote member " + member + " to voter";
            case DEMOTE -> "demote member " + member + " to observer";
            case CHANGE_WEIGHTS -> "change how votes are counted";
            case CLOSE_PLAIN_PORT -> "close the client port without TLS";
            case OPEN_PLAIN_PORT -> "open the client port without TLS";
        };
    }
}
