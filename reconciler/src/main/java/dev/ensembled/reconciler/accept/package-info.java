/**
 * Decides which specs a commit accepts, and which ensembles it holds, orphans or removes. This package has no side
 * effects, and depends only on {@code spec}.
 */
package dev.ensembled.reconciler.accept;
