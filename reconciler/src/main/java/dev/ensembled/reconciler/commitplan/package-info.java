/**
 * What a commit would do, before it is pushed: the plan that the CLI, the web UI and pull request comments show.
 * Imports {@code forecast} and everything before it.
 */
package dev.ensembled.reconciler.commitplan;
