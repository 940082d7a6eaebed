/** The interface to a Git provider, which each provider's adapter implements, and its value types. */
package dev.ensembled.forge.api;
