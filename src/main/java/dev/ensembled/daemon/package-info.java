/** The composition root, which wires the components together. This is the only package that imports all others. */
package dev.ensembled.daemon;
