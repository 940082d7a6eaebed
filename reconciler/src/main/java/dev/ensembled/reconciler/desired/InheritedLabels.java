package dev.ensembled.reconciler.desired;

import dev.ensembled.reconciler.spec.validation.ServiceRule;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The labels of a resource that its objects get, too, such as those of a team or a cost center. By other labels, tools find what belongs
 * to them: Argo CD, Flux, kapp or the addon manager would prune an object that has such a label and is not in their sources. A label that publishes
 * a Service is not inherited either: it belongs in {@code spec.service}, where the exposure policy applies.
 */
final class InheritedLabels {
    /** Labels below these domains have a meaning for a tool. */
    private static final Set<String> OF_TOOLS = Set.of(
            "kubernetes.io",
            "k8s.io",
            "argoproj.io",
            "fluxcd.io",
            "helm.sh",
            "k14s.io",
            "cattle.io",
            "operatorframework.io",
            "ensembled.dev");

    private static final String PART_OF = "app.kubernetes.io/part-of";

    private InheritedLabels() {}

    static SortedMap<String, String> of(Map<String, String> labels) {
        SortedMap<String, String> inherited = new TreeMap<>();
        labels.forEach((key, value) -> {
            if (key.equals(PART_OF) || !(isOfTool(key) || ServiceRule.isExposing(key))) {
                inherited.put(key, value);
            }
        });
        return inherited;
    }

    private static boolean isOfTool(String key) {
        String domain = "." + key.substring(0, Math.max(0, key.indexOf('/')));
        return OF_TOOLS.stream().anyMatch(tool -> domain.endsWith("." + tool));
    }
}
