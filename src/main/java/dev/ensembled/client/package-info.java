/**
 * Reads ensembles and makes requests on behalf of one user: in a cluster with that user's permissions, or in a local
 * daemon's state directory. The CLI and the web UI share this package, so that they use the same wording.
 */
package dev.ensembled.client;
