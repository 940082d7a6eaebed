package dev.ensembled.reconciler.forecast;

import dev.ensembled.reconciler.observed.Observed;
import dev.ensembled.reconciler.observed.Revision;
import dev.ensembled.reconciler.rollout.decision.Gate;
import dev.ensembled.reconciler.spec.model.StoredEnsemble;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a rollout would do if the gate that ends its forecast were open. This covers only gates that a user or a
 * controller can open without changing the ensemble: a pause, an approval and PDBs. The behavior of a server that is
 * down cannot be predicted.
 *
 * @param opened the gates that are assumed to be open, in the order in which they would hold the rollout
 * @param steps the steps that follow those of the forecast
 */
public record Continuation(List<Gate> opened, List<ForecastStep> steps, Ending ending) {
    public Continuation {
        opened = List.copyOf(opened);
        steps = List.copyOf(steps);
    }

    /**
     * Returns the continuation of a forecast. The other arguments must be those from which the forecast was made.
     *
     * @return empty if the forecast does not end at such a gate, or if no step follows
     */
    public static Optional<Continuation> of(
            Forecast forecast, StoredEnsemble accepted, Observed observed, Revision desiredRevision, Instant now) {
        List<Gate> opened = new ArrayList<>();
        OpenGates open = new OpenGates(accepted, observed);
        Forecast current = forecast;
        Optional<Gate> closed = held(current);
        while (closed.filter(OpenGates::canOpen).isPresent() && !opened.contains(closed.get())) {
            opened.add(closed.get());
            open = open.with(closed.get());
            current = Forecast.of(open.accepted(), open.observed(), desiredRevision, now);
            closed = held(current);
        }
        int known = forecast.steps().size();
        return !opened.isEmpty() && current.steps().size() > known && beginsWith(current, forecast)
                ? Optional.of(new Continuation(
                        opened, current.steps().subList(known, current.steps().size()), current.ending()))
                : Optional.empty();
    }

    /** Opening a gate should not change the steps before it. */
    private static boolean beginsWith(Forecast whole, Forecast prefix) {
        return descriptions(whole).subList(0, prefix.steps().size()).equals(descriptions(prefix));
    }

    private static List<String> descriptions(Forecast forecast) {
        return forecast.steps().stream().map(step -> step.step().describe()).toList();
    }

    private static Optional<Gate> held(Forecast forecast) {
        return forecast.ending().accept(new Ending.Visitor<>() {
            @Override
            public Optional<Gate> visit(Ending.Done ending) {
                return Optional.empty();
            }

            @Override
            public Optional<Gate> visit(Ending.Refused ending) {
                return Optional.empty();
            }

            @Override
            public Optional<Gate> visit(Ending.Held ending) {
                return Optional.of(ending.gate());
            }
        });
    }
}
