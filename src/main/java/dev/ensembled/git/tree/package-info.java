/** Reads the files of a commit. */
package dev.ensembled.git.tree;
