/**
 * Describes what a commit would do before it is pushed. The CLI, the web UI and pull request comments display this
 * plan. This package depends on {@code forecast} and the layers below it.
 */
package dev.ensembled.reconciler.commitplan;
