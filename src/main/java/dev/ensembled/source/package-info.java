/**
 * The repositories that the daemon follows, the Git providers that it reports to, and the hints that trigger a fetch.
 */
package dev.ensembled.source;
