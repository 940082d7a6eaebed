/** Turns fetch failures into messages for users. */
package dev.ensembled.git.failure;
