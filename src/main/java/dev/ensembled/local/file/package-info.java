/** Crash-safe files and the lock of the state directory. */
package dev.ensembled.local.file;
