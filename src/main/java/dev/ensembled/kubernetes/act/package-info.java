/** Executes steps by changing Kubernetes objects. */
package dev.ensembled.kubernetes.act;
