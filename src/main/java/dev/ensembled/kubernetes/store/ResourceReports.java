package dev.ensembled.kubernetes.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ensembled.common.LogEntry;
import dev.ensembled.common.LogKey;
import dev.ensembled.reconciler.cycle.PlatformRejectionException;
import dev.ensembled.reconciler.desired.CanonicalJson;
import dev.ensembled.reconciler.report.StatusReport;
import dev.ensembled.reconciler.rollout.decision.Decision;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.Condition;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import java.time.Clock;
import java.util.Optional;
import org.jboss.logging.Logger;

/** Reports required user action in the status of resources for which no cycle runs. */
record ResourceReports(Resources resources, LatestReadings readings, Clock clock) {
    private static final Logger LOG = Logger.getLogger(ResourceReports.class);

    /** Reports that a resource is invalid. */
    void invalid(GenericKubernetesResource resource, String violations) {
        write(
                resource,
                StatusReport.invalid(readings.status(resource), generation(resource), violations, clock.instant()));
    }

    /** Reports that the ensemble of a deleted resource cannot be removed. */
    void refused(GenericKubernetesResource resource, PlatformRejectionException refusal) {
        EnsembleStatus before = readings.status(resource);
        write(
                resource,
                StatusReport.unobserved(
                        before,
                        generation(resource),
                        Optional.ofNullable(before.source()),
                        new Decision.Stalled(refusal.gate(), refusal.getMessage()),
                        clock.instant()));
    }

    private static long generation(GenericKubernetesResource resource) {
        return resource.getMetadata().getGeneration();
    }

    /**
     * Leaves the rest of the status unchanged, even if it is unreadable, because it may be all that is known about the
     * servers.
     */
    private void write(GenericKubernetesResource resource, EnsembleStatus now) {
        JsonNode status = CanonicalJson.tree(resource.getAdditionalProperties()).path("status");
        Condition stalled = now.condition("Stalled").orElseThrow();
        for (JsonNode condition : status.path("conditions")) {
            if (condition.path("reason").asText().equals(stalled.reason())
                    && condition.path("message").asText().equals(stalled.message())
                    && condition.path("observedGeneration").asLong() == now.observedGeneration()) {
                return;
            }
        }
        ObjectNode reported = status.isObject() ? status.deepCopy() : JsonNodeFactory.instance.objectNode();
        reported.put("observedGeneration", now.observedGeneration());
        reported.set("conditions", CanonicalJson.tree(now.conditions()));
        reported.set("rollout", CanonicalJson.tree(now.rollout()));
        LogEntry.of("the resource waits for a person")
                .with(LogKey.ENSEMBLE, ResourceReader.id(resource))
                .with(LogKey.REASON, stalled.reason() + ": " + stalled.message())
                .warn(LOG);
        resources.replaceStatus(resource, reported);
    }
}
