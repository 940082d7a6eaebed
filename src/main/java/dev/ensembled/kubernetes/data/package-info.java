/** Copies and replaces an ensemble's data, using helper pods that are not members of the ensemble. */
package dev.ensembled.kubernetes.data;
