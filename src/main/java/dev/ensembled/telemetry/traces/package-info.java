/**
 * Exports a trace of each rollout over OTLP; see docs/traces.md. No OpenTelemetry class is loaded unless the
 * environment specifies an endpoint.
 */
package dev.ensembled.telemetry.traces;
