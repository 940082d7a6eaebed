/** Derives the status and the events from the observation and the decision; pure. Imports the packages before it. */
package dev.ensembled.reconciler.report;
