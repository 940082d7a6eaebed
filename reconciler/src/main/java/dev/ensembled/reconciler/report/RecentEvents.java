package dev.ensembled.reconciler.report;

import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.state.InMemoryState;
import dev.ensembled.reconciler.state.PerEnsemble;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The events that this process published most recently, for display. Keeps at most {@value #KEPT} per ensemble.
 * Thread-safe.
 */
public final class RecentEvents {
    public static final int KEPT = 100;

    private final PerEnsemble<List<Published>> latest;

    public RecentEvents(InMemoryState state) {
        this.latest = state.perEnsemble();
    }

    /** An event and the time at which it was published. */
    public record Published(Instant at, EnsembleEvent event) {}

    /** Adds an event. A repetition of the last event replaces it. */
    public synchronized void add(EnsembleId id, Published published) {
        List<Published> events = latest.computeIfAbsent(id, ignored -> new ArrayList<>());
        if (!events.isEmpty() && events.get(events.size() - 1).event().equals(published.event())) {
            events.remove(events.size() - 1);
        }
        events.add(published);
        if (events.size() > KEPT) {
            events.remove(0);
        }
    }

    /** Returns the events of an ensemble, oldest first. */
    public synchronized List<Published> of(EnsembleId id) {
        return List.copyOf(latest.getOrDefault(id, List.of()));
    }
}
