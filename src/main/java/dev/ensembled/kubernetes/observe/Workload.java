package dev.ensembled.kubernetes.observe;

import dev.ensembled.kubernetes.client.EnsembleObjects;
import dev.ensembled.reconciler.desired.Aspects;
import dev.ensembled.reconciler.desired.CertificateUse;
import dev.ensembled.reconciler.desired.SaslUsers;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What runs the servers of an ensemble: its StatefulSet and their pods. The StatefulSet says with what servers start now; only while it does
 * not exist, because it is being created again or a person deleted it, the pods have to be asked.
 *
 * @param pods are read when they are needed
 * @param claims of their volumes, which are read when they are needed
 */
public record Workload(
        Optional<StatefulSet> set, Supplier<List<Pod>> pods, Supplier<List<PersistentVolumeClaim>> claims) {
    public static Workload of(EnsembleObjects live) {
        return new Workload(live.statefulSet(), live::pods, live::claims);
    }

    /** Returns what servers have certificates for. */
    public Set<CertificateUse> certificates() {
        Stream<ObjectMeta> servers = set.map(
                        found -> Stream.of(found.getSpec().getTemplate().getMetadata()))
                .orElseGet(() -> pods.get().stream().map(Pod::getMetadata));
        return servers.flatMap(server -> CertificateUse.of(Aspects.of(server.getAnnotations())).stream())
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the aspects with which each pod was created. */
    public List<Map<String, String>> aspects() {
        return pods.get().stream()
                .map(pod -> Aspects.of(pod.getMetadata().getAnnotations()))
                .toList();
    }

    /** Returns the fingerprint of the users that the servers have; empty if they have none. */
    public Optional<String> users() {
        return set.map(found -> found.getSpec().getTemplate().getMetadata().getAnnotations())
                .flatMap(annotations -> SaslUsers.fingerprint(Aspects.of(annotations)));
    }
}
