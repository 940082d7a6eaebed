package dev.ensembled.kubernetes.client;

import dev.ensembled.reconciler.desired.ServerMemory;
import dev.ensembled.reconciler.desired.ServerTls;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;

/**
 * Removes from a pod what is never observed: the template describes it, and a fleet has thousands of pods. What is left of the spec is the
 * node, the names and images of the containers, their JVM flags and port for clients with TLS, the readiness gates, and the volumes from
 * ConfigMaps and claims.
 */
final class ReducedPod {
    private ReducedPod() {}

    static void reduce(Pod pod) {
        PodSpec whole = pod.getSpec();
        pod.setSpec(new PodSpecBuilder()
                .withNodeName(whole.getNodeName())
                .withReadinessGates(whole.getReadinessGates())
                .withContainers(
                        whole.getContainers().stream().map(ReducedPod::reduced).toList())
                .withVolumes(whole.getVolumes().stream()
                        .filter(volume -> volume.getConfigMap() != null || volume.getPersistentVolumeClaim() != null)
                        .toList())
                .build());
    }

    private static Container reduced(Container container) {
        return new ContainerBuilder()
                .withName(container.getName())
                .withImage(container.getImage())
                .withEnv(container.getEnv().stream()
                        .filter(variable -> variable.getName().equals(ServerMemory.FLAGS))
                        .toList())
                .withPorts(container.getPorts().stream()
                        .filter(port -> ServerTls.PORT_NAME.equals(port.getName()))
                        .toList())
                .build();
    }
}
