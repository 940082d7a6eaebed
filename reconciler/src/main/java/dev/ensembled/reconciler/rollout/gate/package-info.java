/**
 * The gate checks shared by repairs, changes and stops, mainly the checks that run before a healthy member is
 * disrupted.
 */
package dev.ensembled.reconciler.rollout.gate;
