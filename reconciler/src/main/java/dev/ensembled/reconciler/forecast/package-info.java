/**
 * Predicts the steps of a rollout by running it against a model. This package depends on {@code cycle} and the layers
 * below it.
 */
package dev.ensembled.reconciler.forecast;
