/**
 * Predicts which steps a rollout would take, on which servers and in which order, by running it against a model.
 * Imports {@code cycle} and everything before it.
 */
package dev.ensembled.reconciler.forecast;
