/**
 * Takes and restores backups. A backup is copied from an ensemble's servers, verified by starting a server from it, and
 * stored in one of the installation's destinations. The platforms implement {@link dev.ensembled.backup.EnsembleData}.
 */
package dev.ensembled.backup;
