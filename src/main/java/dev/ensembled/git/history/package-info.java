/** Records the last accepted commit, and checks that a new commit comes after it. */
package dev.ensembled.git.history;
