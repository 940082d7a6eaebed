/** The location of the config repository, and its credentials. */
package dev.ensembled.git.settings;
