/**
 * Decides which replica may act: the {@link dev.ensembled.driver.leadership.Leadership} interface, and its lease-based
 * implementation. The platform provides the storage for the lease.
 */
package dev.ensembled.driver.leadership;
