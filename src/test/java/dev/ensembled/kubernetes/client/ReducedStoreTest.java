package dev.ensembled.kubernetes.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** The store returns an object equal to the one that was put in, although it does not keep that object. */
class ReducedStoreTest {
    private static final String KEY = "streaming/kafka-0";
    private static final String POD =
            """
            {"apiVersion": "v1", "kind": "Pod",
             "metadata": {"namespace": "streaming", "name": "kafka-0", "uid": "u", "resourceVersion": "%s", "generation": 1,
               "annotations": {"empty": "", "note": "größer\\n\\"yes\\""},
               "managedFields": [{"manager": "kubectl", "operation": "Update", "fieldsV1": {"f:metadata": {"f:annotations": {".": {}}}}}]},
             "spec": {"nodeName": "one", "containers": [{"name": "zookeeper", "image": "zookeeper:3.9.5"}],
               "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "data-kafka-0"}}]},
             "status": {"phase": "Running", "ofALaterVersion": {"list": [], "number": 1.5, "nothing": null},
               "containerStatuses": [{"name": "zookeeper", "lastState": {}, "allocatedResources": {"memory": "1024Mi"}}]}}
            """;

    private final KubernetesSerialization serialization = SharedStrings.serialization();
    private final ReducedStore<Pod> store = new ReducedStore<>(serialization, Runnable::run, ReducedPod::reduce);

    @Test
    void objectIsReadBackUnchangedAfterTheGarbageCollectorHasRemovedIt() {
        store.put(KEY, pod("1"));

        WeakReference<Pod> read = new WeakReference<>(store.get(KEY));
        await().until(() -> {
            System.gc();
            return read.get() == null;
        });

        assertThat(store.get(KEY)).isEqualTo(reduced("1"));
        assertThat(serialization.asJson(store.get(KEY))).isEqualTo(serialization.asJson(reduced("1")));
    }

    @Test
    void objectThatPackingWouldChangeIsKeptAsItIs() {
        Pod pod = pod("1");
        pod.getMetadata().setLabels(null);

        store.put(KEY, pod);

        assertThat(store.get(KEY).getMetadata().getLabels()).isNull();
    }

    @Test
    void objectThatCannotBeComparedIsKeptAsItIs() {
        Pod pod = serialization.unmarshal(POD.formatted("1").replace("1024Mi", "1Zi"), Pod.class);

        store.put(KEY, pod);

        assertThat(store.get(KEY)).isSameAs(pod);
    }

    @Test
    void changeThatArrivesDuringPackingIsKept() {
        Queue<Runnable> packing = new ArrayDeque<>();
        Queue<Runnable> meanwhile = new ArrayDeque<>();
        KubernetesSerialization interrupted = new KubernetesSerialization() {
            @Override
            public <T> String asJson(T object) {
                meanwhile.remove().run();
                return super.asJson(object);
            }
        };
        ReducedStore<Pod> busy = new ReducedStore<>(interrupted, packing::add, ReducedPod::reduce);
        busy.put(KEY, pod("1"));

        meanwhile.add(() -> busy.put(KEY, pod("2")));
        packing.remove().run();
        assertThat(busy.get(KEY)).isEqualTo(reduced("2"));

        meanwhile.add(() -> busy.remove(KEY));
        packing.remove().run();
        assertThat(busy.get(KEY)).isNull();
    }

    /** The informer uses the returned objects to update its indexes. */
    @Test
    void replacedAndRemovedObjectsAreReturned() {
        assertThat(store.put(KEY, pod("1"))).isNull();
        assertThat(store.put(KEY, pod("2"))).isEqualTo(reduced("1"));
        assertThat(store.values()).containsExactly(reduced("2"));

        assertThat(store.remove(KEY)).isEqualTo(reduced("2"));
        assertThat(store.get(KEY)).isNull();
    }

    private Pod pod(String version) {
        return serialization.unmarshal(POD.formatted(version), Pod.class);
    }

    private Pod reduced(String version) {
        Pod pod = pod(version);
        ReducedPod.reduce(pod);
        return pod;
    }
}
