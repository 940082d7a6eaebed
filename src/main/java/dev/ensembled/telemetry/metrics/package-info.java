/**
 * The daemon's metrics. Counters follow the reported changes, and gauges read the latest results. docs/metrics.md lists
 * them.
 */
package dev.ensembled.telemetry.metrics;
