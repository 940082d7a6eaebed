/**
 * Verifies that a commit or tag is signed by a trusted key. {@link dev.ensembled.git.signature.SignatureCheck} is a
 * pure function of the object's bytes and the trusted keys; {@link dev.ensembled.git.signature.SignatureGate} reads
 * both.
 */
package dev.ensembled.git.signature;
