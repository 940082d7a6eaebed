/**
 * The rollout history of an ensemble: the steps and holds of each commit, within fixed limits, and estimates of restart
 * durations. Pure. Imports {@code rollout} and the packages before it; no decision depends on a history.
 */
package dev.ensembled.reconciler.history;
