package dev.ensembled.reconciler.forecast;

import dev.ensembled.reconciler.cycle.Outcome;
import dev.ensembled.reconciler.cycle.Platform;
import dev.ensembled.reconciler.cycle.SanityTest;
import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.observed.Budget;
import dev.ensembled.reconciler.observed.Member.HostPort;
import dev.ensembled.reconciler.observed.ObjectState;
import dev.ensembled.reconciler.observed.ObjectState.State;
import dev.ensembled.reconciler.observed.Observed;
import dev.ensembled.reconciler.observed.Revision;
import dev.ensembled.reconciler.observed.Revisions;
import dev.ensembled.reconciler.observed.Revisions.Unreleased;
import dev.ensembled.reconciler.rollout.decision.Step;
import dev.ensembled.reconciler.rollout.situation.ReplicaCount;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The platform of a forecast: every step succeeds, and has taken full effect by the next observation. */
final class ForecastPlatform implements Platform, SanityTest {
    private final Revision desiredRevision;
    private final ForecastClock clock;
    private final UnaryOperator<Observed> changedEffect;
    private Observed observed;

    ForecastPlatform(
            Observed observed, Revision desiredRevision, ForecastClock clock, UnaryOperator<Observed> changedEffect) {
        // A plan omits the steps that tighten and relax the PDB while members join.
        this.observed = observed.withBudgets(
                observed.budgets().stream().map(Budget::withoutValue).toList());
        this.desiredRevision = desiredRevision;
        this.clock = clock;
        this.changedEffect = changedEffect;
    }

    @Override
    public Observed observe(Desired desired, EnsembleStatus status, ReadMode mode) {
        Observed now = observed.withStatus(status);
        int replicas = ReplicaCount.wanted(desired, now.members(), status, now.remains(), now.volumes());
        TargetRevision revision = TargetRevision.of(desired, now, desiredRevision);
        if (replicas > now.replicas().count()) {
            now = now.withObjects(withStatefulSet(State.OUTDATED, now.objects()));
        } else if (revision.logHasLeft()) {
            now = now.withObjects(withStatefulSet(State.LAGGING, now.objects()));
        }
        observed = revision.isNext()
                        && now.revisions().unreleased().isEmpty()
                        && !now.objects().isEmpty()
                ? now.withRevisions(new Revisions(
                        now.target(),
                        Optional.of(new Unreleased(revision.now(), withStatefulSet(State.OUTDATED, now.objects()))),
                        Optional.empty()))
                : now;
        return observed;
    }

    /** Sets the state of the StatefulSet, which is always the last object. */
    private static List<ObjectState> withStatefulSet(State state, List<ObjectState> objects) {
        if (objects.isEmpty()) {
            return objects;
        }
        List<ObjectState> states = new ArrayList<>(objects);
        ObjectState last = states.remove(states.size() - 1);
        boolean asApplied = last.state() == State.CURRENT || last.state() == State.LAGGING;
        states.add(asApplied ? new ObjectState(last.kind(), last.name(), state, List.of(), "") : last);
        return states;
    }

    @Override
    public Outcome act(Desired desired, Step.OfPlatform step) {
        observed =
                changedEffect.apply(step.accept(new StepEffect(observed, desired, desiredRevision, clock.instant())));
        return new Outcome.Applied();
    }

    @Override
    public Outcome writeAndReadBack(EnsembleId ensemble, HostPort writer, HostPort reader) {
        return new Outcome.Applied();
    }
}
