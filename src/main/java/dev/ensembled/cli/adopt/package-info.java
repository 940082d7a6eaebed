/** Drafts the spec for adopting an ensemble that another tool created. */
package dev.ensembled.cli.adopt;
