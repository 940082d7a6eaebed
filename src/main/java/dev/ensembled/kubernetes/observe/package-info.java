/** Turns an ensemble's Kubernetes objects into the observation that the reconciler decides on. */
package dev.ensembled.kubernetes.observe;
