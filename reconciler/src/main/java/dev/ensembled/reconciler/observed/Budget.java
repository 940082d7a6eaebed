package dev.ensembled.reconciler.observed;

import java.util.Optional;
import java.util.Set;

/**
 * A disruption budget that covers members of the ensemble, by any owner.
 *
 * @param name the name on the platform
 * @param members ids of the members whose instances it selects
 * @param disruptionsAllowed how many of them may be evicted now
 * @param current false while its status is behind its spec: then nothing may be concluded from it
 * @param ownMaxUnavailable the value of the ensemble's own PDB; empty for the budgets of other owners
 */
public record Budget(
        String name,
        Set<Integer> members,
        int disruptionsAllowed,
        boolean current,
        Optional<Integer> ownMaxUnavailable) {
    public Budget {
        members = Set.copyOf(members);
    }

    /** Creates a budget whose value ensembled does not set. */
    public Budget(String name, Set<Integer> members, int disruptionsAllowed, boolean current) {
        this(name, members, disruptionsAllowed, current, Optional.empty());
    }

    /** Returns this budget as if ensembled did not set its value. */
    public Budget withoutValue() {
        return new Budget(name, members, disruptionsAllowed, current);
    }
}
