/**
 * Turns the files of a commit into specs and violations. Start at {@link
 * dev.ensembled.reconciler.spec.read.CommitReader}. Imports {@code model}, {@code yaml} and {@code validation}.
 */
package dev.ensembled.reconciler.spec.read;
