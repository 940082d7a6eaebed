package dev.ensembled.reconciler.rollout.decision;

import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.plan.Plan.OutdatedMember;
import java.time.Instant;
import java.util.Optional;

/** What was decided for one observation. The set is closed: a {@link Visitor} handles each of them. */
public sealed interface Decision {

    /** Calls the method of the visitor for this kind of decision. */
    <T> T accept(Visitor<T> visitor);

    /** The gate that is closed; empty if none is. */
    Optional<Gate> closedGate();

    /** Why this was decided, for people; empty if there is nothing to do. */
    String reason();

    /** This decision if it is to take a step. */
    default Optional<Act> act() {
        return Optional.empty();
    }

    /** Whether everything is as wanted. */
    default boolean isDone() {
        return false;
    }

    /** Whether a person must act. */
    default boolean isStalled() {
        return false;
    }

    /** Returns this decision with a different reason, if it waits or stalls at a gate. */
    default Decision withReason(String other) {
        return this;
    }

    /** What is done for each kind of decision. */
    interface Visitor<T> {
        T visit(Act decision);

        T visit(Wait decision);

        T visit(Stalled decision);

        T visit(Done decision);

        T visit(Refused decision);
    }

    /** Take this step now. */
    record Act(Step step, String reason) implements Decision {
        /** Returns the decision to evict a member. The reason starts with the member's id. */
        public static Decision restart(OutdatedMember outdated, String reason) {
            Member member = outdated.member();
            return new Act(
                    new MemberStep.Restart(member.id(), outdated.instance(), member.leads(), outdated.reasons()),
                    "member " + reason);
        }

        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.visit(this);
        }

        @Override
        public Optional<Gate> closedGate() {
            return Optional.empty();
        }

        @Override
        public Optional<Act> act() {
            return Optional.of(this);
        }
    }

    /**
     * A gate is closed; observe again when something changes, or at a time.
     *
     * @param until when the gate may open by the passing of time alone
     */
    record Wait(Gate gate, String reason, Optional<Instant> until) implements Decision {
        @Override
        public Decision withReason(String other) {
            return new Wait(gate, other, until);
        }

        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.visit(this);
        }

        @Override
        public Optional<Gate> closedGate() {
            return Optional.of(gate);
        }
    }

    /** A person must act, or push: no healthy member is restarted until then. */
    record Stalled(Gate gate, String reason) implements Decision {
        @Override
        public Decision withReason(String other) {
            return new Stalled(gate, other);
        }

        @Override
        public boolean isStalled() {
            return true;
        }

        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.visit(this);
        }

        @Override
        public Optional<Gate> closedGate() {
            return Optional.of(gate);
        }
    }

    /**
     * Everything is as wanted.
     *
     * @param stopped whether that is without any server; otherwise the sanity test has passed
     */
    record Done(boolean stopped) implements Decision {
        public Done() {
            this(false);
        }

        /** Describes this state for people. */
        public String describe() {
            return stopped
                    ? "no server runs; remove spec.stopped to start them"
                    : "every member runs the desired revision and the sanity test passed";
        }

        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.visit(this);
        }

        @Override
        public Optional<Gate> closedGate() {
            return Optional.empty();
        }

        @Override
        public String reason() {
            return "";
        }

        @Override
        public boolean isDone() {
            return true;
        }
    }

    /**
     * The spec asks for a change that would not be safe, or that this version cannot make; none of it is rolled out.
     *
     * @param invalid whether the spec breaks a rule of the installation
     */
    record Refused(String reason, boolean invalid) implements Decision {
        public Refused(String reason) {
            this(reason, false);
        }

        @Override
        public boolean isStalled() {
            return true;
        }

        @Override
        public <T> T accept(Visitor<T> visitor) {
            return visitor.visit(this);
        }

        @Override
        public Optional<Gate> closedGate() {
            return Optional.of(Gate.REFUSED);
        }
    }
}
