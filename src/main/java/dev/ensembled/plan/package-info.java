/**
 * Computes the plan for files that have not been pushed yet. Planning reads the store and observes the affected
 * ensembles, but does not change anything.
 */
package dev.ensembled.plan;
