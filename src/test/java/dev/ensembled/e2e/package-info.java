/** End-to-end scenarios on a real cluster. They observe only the API and the servers. Imports {@code e2e.harness}. */
package dev.ensembled.e2e;
