/**
 * Drives the reconcile cycle for every ensemble, with a keyed work queue and a bounded pool of workers. Depends on no
 * external system.
 */
package dev.ensembled.driver;
