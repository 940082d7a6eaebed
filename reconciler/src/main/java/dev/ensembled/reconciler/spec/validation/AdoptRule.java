package dev.ensembled.reconciler.spec.validation;

import dev.ensembled.reconciler.spec.yaml.YamlNode.Mapping;
import dev.ensembled.reconciler.spec.yaml.YamlNode.Scalar;
import java.util.Optional;

/**
 * Checks that the layout of an adopted ensemble matches the rest of the spec. For example, a transaction log on its own
 * PVC needs its own size. The selector must not use the label by which the daemon watches pods.
 */
public final class AdoptRule implements SpecRule {
    private static final String MANAGED_BY = "app.kubernetes.io/managed-by";

    @Override
    public void check(Mapping spec, Findings findings) {
        spec.mapping("adopt", "selector")
                .flatMap(selector -> Optional.ofNullable(selector.fields().get(MANAGED_BY)))
                .ifPresent(label -> findings.violation(
                        label.key(),
                        "spec.adopt.selector." + MANAGED_BY,
                        "is set by ensembled: an ensemble with this label in its selector cannot be adopted"));
        boolean hasGroupsOrWeights = spec.mapping("config")
                .filter(config -> config.fields().keySet().stream()
                        .anyMatch(key -> key.startsWith("group.") || key.startsWith("weight.")))
                .isPresent();
        spec.scalar("adopt", "firstId")
                .filter(first -> hasGroupsOrWeights && !first.text().equals("1"))
                .ifPresent(first -> findings.violation(
                        first.location(),
                        "spec.adopt.firstId",
                        "must be 1 where config has groups or weights: remove them"));
        spec.mapping("adopt").ifPresent(adopt -> {
            Optional<String> data =
                    spec.scalar("adopt", "data", "claimTemplate").map(Scalar::text);
            Optional<String> log = spec.scalar("adopt", "log", "claimTemplate").map(Scalar::text);
            boolean separate = log.isPresent() && !log.equals(data);
            boolean hasSize = spec.mapping("storage", "log").isPresent();
            if (separate && !hasSize) {
                findings.violation(
                        adopt.location(),
                        "spec.adopt.log",
                        "has its own claim template: set spec.storage.log.size to the size of these PVCs");
            } else if (!separate && hasSize) {
                findings.violation(
                        spec.mapping("storage", "log").orElseThrow().location(),
                        "spec.storage.log",
                        "the adopted servers have their transaction log on the volume of the snapshots: remove it");
            }
        });
    }
}
