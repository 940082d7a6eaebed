/**
 * The references that a Git source can follow (a branch, a tag, a version range or a commit), and how each finds its
 * newest commit in a list of refs. This is the lowest layer.
 */
package dev.ensembled.git.reference;
