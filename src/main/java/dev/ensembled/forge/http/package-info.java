/** Requests to a Git provider's API, bounded in time and size. */
package dev.ensembled.forge.http;
