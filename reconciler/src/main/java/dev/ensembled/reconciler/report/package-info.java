/** Derives the status and the events from the observation and the decision, without side effects. */
package dev.ensembled.reconciler.report;
