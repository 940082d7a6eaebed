/**
 * Fetches one reference of the config repository and passes its specs to the store. The main loop is {@link
 * dev.ensembled.git.GitSource}. The sub-packages are layers below it, with {@code reference} at the bottom.
 */
package dev.ensembled.git;
