package dev.ensembled.kubernetes.client;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.FieldsV1;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ManagedFieldsEntry;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.informers.cache.Cache;
import io.fabric8.kubernetes.client.informers.cache.ItemStore;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Keeps as much of each object as is observed. The {@code metadata.managedFields}, which need more memory than the rest, are shared
 * where they are equal; what differs from object to object is left out of them: the fields of the status, and the owner
 * references. Most kinds are kept as a {@link PackedObject}. Thread-safe.
 */
final class ReducedStore<T extends HasMetadata> implements ItemStore<T> {
    private static final Map<FieldsV1, WeakReference<FieldsV1>> SHARED = new WeakHashMap<>();

    private final Map<String, Supplier<T>> objects = new ConcurrentHashMap<>();
    private final KubernetesSerialization serialization;
    private final Executor packer;
    private final Consumer<T> reduction;

    /**
     * Creates a store.
     *
     * @param packer packs in the background, since lists are stored on the thread that receives all answers of the API server
     * @param reduction removes from an object what else is not observed
     */
    ReducedStore(KubernetesSerialization serialization, Executor packer, Consumer<T> reduction) {
        this.serialization = serialization;
        this.packer = packer;
        this.reduction = reduction;
    }

    @Override
    public T put(String key, T object) {
        object.getMetadata().getManagedFields().forEach(ReducedStore::share);
        reduction.accept(object);
        Supplier<T> before = objects.put(key, () -> object);
        if (isWorthPacking(object)) {
            packer.execute(() -> pack(key));
        }
        return present(before);
    }

    /** A newer version that arrives meanwhile is not replaced, and a removed object does not come back. */
    private void pack(String key) {
        Supplier<T> kept = objects.get(key);
        if (kept != null && !(kept instanceof PackedObject)) {
            PackedObject.of(kept.get(), serialization).ifPresent(packed -> objects.replace(key, kept, packed));
        }
    }

    /**
     * A ConfigMap consists mostly of {@link SharedStrings}, the resources of all ensembles are often read at once, and each cycle reads all
     * foreign budgets of its namespace.
     */
    private static boolean isWorthPacking(HasMetadata object) {
        return !(object instanceof ConfigMap
                || object instanceof GenericKubernetesResource
                || object instanceof PodDisruptionBudget);
    }

    @Override
    public T get(String key) {
        return present(objects.get(key));
    }

    @Override
    public T remove(String key) {
        return present(objects.remove(key));
    }

    private T present(Supplier<T> kept) {
        return kept == null ? null : kept.get();
    }

    @Override
    public String getKey(T object) {
        return Cache.metaNamespaceKeyFunc(object);
    }

    @Override
    public Stream<String> keySet() {
        return objects.keySet().stream();
    }

    @Override
    public Stream<T> values() {
        return objects.values().stream().map(Supplier::get);
    }

    @Override
    public int size() {
        return objects.size();
    }

    private static void share(ManagedFieldsEntry entry) {
        FieldsV1 fields = entry.getFieldsV1();
        if (fields == null || "status".equals(entry.getSubresource())) {
            entry.setFieldsV1(null);
            return;
        }
        if (fields.getAdditionalProperties().get("f:metadata") instanceof Map<?, ?> metadata) {
            metadata.remove("f:ownerReferences");
        }
        entry.setFieldsV1(shared(fields));
    }

    private static FieldsV1 shared(FieldsV1 fields) {
        synchronized (SHARED) {
            WeakReference<FieldsV1> known = SHARED.get(fields);
            FieldsV1 same = known == null ? null : known.get();
            if (same == null) {
                SHARED.put(fields, new WeakReference<>(fields));
                return fields;
            }
            return same;
        }
    }
}
