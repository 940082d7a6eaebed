/**
 * Helpers that several packages share: structured logging, redaction, mounted files, backoff, rate limits and
 * listeners.
 */
package dev.ensembled.common;
