package dev.ensembled.reconciler.desired;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Annotations that make other GitOps tools leave an object alone. ensembled's objects carry the common label {@code
 * app.kubernetes.io/instance}, which Argo CD before 3.0 treats as the name of an application. An application named like
 * an ensemble would prune the whole ensemble, volumes included.
 *
 * <p>The label cannot be dropped, because the selector of a StatefulSet is immutable.
 */
public final class OptOut {
    /**
     * For objects that no repository describes. Argo CD neither prunes them, nor deletes them with an application, nor
     * reports the application as out of sync because of them; Flux neither prunes nor applies them.
     */
    public static final SortedMap<String, String> OF_OBJECTS = Collections.unmodifiableSortedMap(new TreeMap<>(Map.of(
            "argocd.argoproj.io/sync-options", "Prune=false,Delete=false",
            "argocd.argoproj.io/compare-options", "IgnoreExtraneous",
            "kustomize.toolkit.fluxcd.io/prune", "disabled",
            "kustomize.toolkit.fluxcd.io/reconcile", "disabled")));

    /**
     * For the ZooKeeperEnsemble while ensembled's Git source writes it. Flux may still apply the resource; otherwise
     * the commits of a team that hands the ensemble over to Flux would be ignored.
     */
    public static final SortedMap<String, String> OF_RESOURCES = resources();

    private OptOut() {}

    /** Whether the annotations include all of {@link #OF_OBJECTS}. */
    public static boolean isDeclaredIn(Map<String, String> annotations) {
        return annotations != null && annotations.entrySet().containsAll(OF_OBJECTS.entrySet());
    }

    private static SortedMap<String, String> resources() {
        SortedMap<String, String> annotations = new TreeMap<>(OF_OBJECTS);
        annotations.remove("kustomize.toolkit.fluxcd.io/reconcile");
        return Collections.unmodifiableSortedMap(annotations);
    }
}
