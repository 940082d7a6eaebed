/**
 * The validation rules for a spec, and the violations that they report. Imports {@code model} and {@code yaml}. The
 * rules for the pod template and the server settings are in sub-packages, which import this package.
 */
package dev.ensembled.reconciler.spec.validation;
