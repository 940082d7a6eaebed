package dev.ensembled.kubernetes.client;

import dev.ensembled.reconciler.desired.ObjectNames;
import dev.ensembled.reconciler.state.InMemoryState;
import dev.ensembled.reconciler.state.PerEnsemble;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Remembers our last writes, to detect that a cache is behind them: acting requires a view that is at least as new as our
 * own last write. Resource versions are compared as numbers, as Kubernetes allows for objects of one kind. Thread-safe.
 */
public final class RecentWrites {
    public static final String FIELD_MANAGER = "ensembled";

    private final PerEnsemble<Map<String, Long>> versions;
    private final PerEnsemble<Map<String, String>> goneUids;

    public RecentWrites(InMemoryState state) {
        this.versions = state.perEnsemble();
        this.goneUids = state.perEnsemble();
    }

    /** Returns the key of an object. */
    public static String key(ObjectNames names, String kind, String name) {
        return names.id().namespace() + "/" + kind + "/" + name;
    }

    /** Returns the key of this exact object: an object that was created again has another key. */
    public static String key(ObjectNames names, HasMetadata object) {
        return key(names, object.getKind(), object.getMetadata().getName()) + "/"
                + object.getMetadata().getUid();
    }

    public void wrote(ObjectNames names, HasMetadata written) {
        of(names).put(key(names, written.getKind(), written.getMetadata().getName()), version(written));
    }

    /** Records that an object was found in a version that the view did not contain yet: that view is not used again. */
    public void found(ObjectNames names, HasMetadata newer) {
        wrote(names, newer);
    }

    /** Records that an instance was asked to end: a view in which it remains unchanged is older than that. */
    public void asked(ObjectNames names, String pod, String uid) {
        goneUids.computeIfAbsent(names.id(), id -> new ConcurrentHashMap<>()).put(key(names, "Pod", pod), uid);
    }

    public void removed(ObjectNames names, String kind, String name) {
        of(names).remove(key(names, kind, name));
    }

    /** Whether a view lacks something that we wrote. */
    public boolean missingIn(EnsembleObjects view, ObjectNames names) {
        Map<String, Long> written = of(names);
        Map<String, String> gone = goneUids.getOrDefault(names.id(), Map.of());
        boolean behind = Stream.concat(view.all(), view.claims().stream()).anyMatch(object -> {
            String key = key(names, object.getKind(), object.getMetadata().getName());
            boolean stillThere = object.getMetadata().getUid().equals(gone.get(key))
                    && object.getMetadata().getDeletionTimestamp() == null;
            return stillThere || version(object) < written.getOrDefault(key, 0L);
        });
        return behind
                || written.keySet().stream().filter(key -> belongs(key, names)).anyMatch(key -> !present(view, key));
    }

    private Map<String, Long> of(ObjectNames names) {
        return versions.computeIfAbsent(names.id(), id -> new ConcurrentHashMap<>());
    }

    /** Forgets the writes of objects that are gone according to a fresh view. */
    public void settle(EnsembleObjects fresh, ObjectNames names) {
        of(names).keySet().removeIf(key -> belongs(key, names) && !present(fresh, key));
    }

    private static boolean present(EnsembleObjects view, String key) {
        String[] parts = key.split("/", 3);
        return view.find(parts[1], parts[2]).isPresent();
    }

    private static boolean belongs(String key, ObjectNames names) {
        String[] parts = key.split("/", 3);
        String name = parts[2];
        return parts[0].equals(names.id().namespace())
                && (name.equals(names.statefulSet())
                        || name.equals(names.headlessService())
                        || name.equals(names.budget())
                        || name.startsWith(names.configMapPrefix())
                        || names.claim(name).isPresent()
                        || names.member(name).isPresent());
    }

    private static long version(HasMetadata object) {
        try {
            return Long.parseLong(object.getMetadata().getResourceVersion());
        } catch (NumberFormatException e) {
            // The resource versions of this API server are not numbers: no view can be recognized as outdated.
            return Long.MAX_VALUE;
        }
    }
}
