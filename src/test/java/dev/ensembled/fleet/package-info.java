/**
 * A benchmark of one daemon with many ensembles. The API objects and controllers are real, while this process simulates
 * the kubelets, the volumes and the ZooKeeper servers. Imports the end-to-end harness.
 */
package dev.ensembled.fleet;
