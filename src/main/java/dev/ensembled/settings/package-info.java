/**
 * Reads the daemon's configuration from environment variables and mounted files, and derives the other packages'
 * settings from it.
 */
package dev.ensembled.settings;
