/**
 * Decides, without side effects, which specs a commit accepts and which ensembles it holds, orphans or removes. Imports
 * only {@code spec}.
 */
package dev.ensembled.reconciler.accept;
