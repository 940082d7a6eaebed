/** The local clone, transfers into it, and the size checks that run before JGit parses a pack. */
package dev.ensembled.git.pack;
