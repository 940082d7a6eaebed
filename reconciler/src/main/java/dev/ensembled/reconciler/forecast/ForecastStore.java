package dev.ensembled.reconciler.forecast;

import dev.ensembled.reconciler.cycle.EnsembleStore;
import dev.ensembled.reconciler.history.History;
import dev.ensembled.reconciler.report.EnsembleEvent;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.SourceStatus;
import dev.ensembled.reconciler.spec.model.StoredEnsemble;
import dev.ensembled.reconciler.spec.model.ZooKeeperEnsemble;
import dev.ensembled.reconciler.state.InMemoryState;
import java.util.List;
import java.util.Optional;

/** The store of a forecast: one spec, and a status that is kept in memory. */
final class ForecastStore implements EnsembleStore {
    private final InMemoryState inMemory = new InMemoryState();
    private StoredEnsemble accepted;

    ForecastStore(StoredEnsemble accepted) {
        this.accepted = accepted;
    }

    @Override
    public Optional<StoredEnsemble> get(EnsembleId id) {
        return Optional.of(accepted);
    }

    @Override
    public InMemoryState inMemory() {
        return inMemory;
    }

    @Override
    public List<StoredEnsemble> list() {
        return List.of(accepted);
    }

    @Override
    public void writeStatus(EnsembleId id, EnsembleStatus before, EnsembleStatus status) {
        accepted = accepted.with(status);
    }

    @Override
    public void publish(EnsembleId id, EnsembleEvent event) {
        // A forecast has no events.
    }

    /** A forecast needs no history; only the duration estimates do. */
    @Override
    public History history(EnsembleId id) {
        return History.EMPTY;
    }

    @Override
    public void writeHistory(EnsembleId id, History before, History history) {
        // Forecast steps have not happened, so they are not recorded.
    }

    @Override
    public void accept(ZooKeeperEnsemble resource, SourceStatus source) {
        throw new UnsupportedOperationException("a cycle accepts nothing");
    }

    @Override
    public void mark(EnsembleId id, SourceStatus source) {
        throw new UnsupportedOperationException("a cycle marks nothing");
    }

    @Override
    public void remove(EnsembleId id, SourceStatus source) {
        throw new UnsupportedOperationException("a cycle removes nothing");
    }
}
