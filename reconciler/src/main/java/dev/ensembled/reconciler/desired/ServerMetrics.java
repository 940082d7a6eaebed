package dev.ensembled.reconciler.desired;

import dev.ensembled.reconciler.spec.model.EnsembleSpec;
import dev.ensembled.reconciler.spec.model.MetricsSpec;
import java.util.Map;
import java.util.Optional;

/**
 * The configuration for exporting ZooKeeper's own metrics, if the spec enables them. Prometheus discovers the servers
 * by the port name (with a PodMonitor) or by pod annotations.
 *
 * @param port the port on which each server serves {@code GET /metrics}
 */
record ServerMetrics(int port) {
    /** The name of the container's port. */
    static final String PORT_NAME = "metrics";

    static Optional<ServerMetrics> of(EnsembleSpec spec) {
        return Optional.ofNullable(spec.metrics()).map(metrics -> new ServerMetrics(metrics.port()));
    }

    /** The zoo.cfg settings. The server listens on all interfaces, which is ZooKeeper's default. */
    Map<String, String> settings() {
        return Map.of(
                "metricsProvider.className", MetricsSpec.PROVIDER, "metricsProvider.httpPort", Integer.toString(port));
    }

    /** The conventional annotations for pod discovery without the Prometheus Operator. */
    Map<String, String> annotations() {
        return Map.of(
                "prometheus.io/scrape", "true",
                "prometheus.io/port", Integer.toString(port),
                "prometheus.io/path", "/metrics");
    }
}
