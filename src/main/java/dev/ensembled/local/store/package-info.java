/** Stores the accepted specs as files. */
package dev.ensembled.local.store;
