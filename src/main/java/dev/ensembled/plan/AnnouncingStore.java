package dev.ensembled.plan;

import dev.ensembled.reconciler.cycle.EnsembleStore;
import dev.ensembled.reconciler.cycle.SourceChanges;
import dev.ensembled.reconciler.cycle.SourceStore;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.SourceStatus;
import dev.ensembled.reconciler.spec.model.SpecChange;
import dev.ensembled.reconciler.spec.model.StoredEnsemble;
import dev.ensembled.reconciler.spec.model.ZooKeeperEnsemble;
import java.util.List;

/** Wraps the Git source's store, and reports to {@link PlannedEvents} which spec fields each commit changes. */
public record AnnouncingStore(EnsembleStore store, PlannedEvents events) implements SourceStore {
    @Override
    public List<StoredEnsemble> list() {
        return store.list();
    }

    @Override
    public boolean hasMetadata(ZooKeeperEnsemble resource) {
        return store.hasMetadata(resource);
    }

    @Override
    public SourceChanges decidedOn(List<StoredEnsemble> read) {
        SourceChanges changes = store.decidedOn(read);
        return new SourceChanges() {
            /** Reports the change before storing it, because a cycle may observe the new spec immediately. */
            @Override
            public void accept(ZooKeeperEnsemble resource, SourceStatus source) {
                EnsembleId id = resource.id();
                List<SpecChange> fields = store.get(id)
                        .filter(before -> !before.edited())
                        .map(before -> SpecChange.between(before.spec(), resource.getSpec()))
                        .orElse(List.of());
                if (!fields.isEmpty() && source.commit() != null) {
                    events.accepting(id, source.commit(), fields);
                }
                try {
                    changes.accept(resource, source);
                } catch (RuntimeException e) {
                    events.notAccepted(id);
                    throw e;
                }
            }

            @Override
            public void mark(EnsembleId id, SourceStatus source) {
                changes.mark(id, source);
            }

            @Override
            public void remove(EnsembleId id, SourceStatus source) {
                changes.remove(id, source);
            }
        };
    }
}
