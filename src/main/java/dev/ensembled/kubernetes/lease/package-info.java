/** Stores the leader election lease in a Kubernetes Lease object. */
package dev.ensembled.kubernetes.lease;
