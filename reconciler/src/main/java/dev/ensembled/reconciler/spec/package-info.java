/**
 * The user's input: the custom resource, its YAML form, and its validation. Imports no other package of the reconciler.
 */
package dev.ensembled.reconciler.spec;
