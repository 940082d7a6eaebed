/** The environment of the scenarios: the cluster, Git, clients and observers. Imports nothing from the daemon. */
package dev.ensembled.e2e.harness;
