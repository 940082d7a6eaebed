/** Backup storage, and the catalog of the backups in it. */
package dev.ensembled.backup.destination;
