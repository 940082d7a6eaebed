/**
 * Webhooks let a Git provider report a push, so that the source fetches immediately instead of at its next interval. A
 * delivery is only a hint: it is verified with a secret, and can at most trigger a fetch. {@link
 * dev.ensembled.webhook.Verification} and {@link dev.ensembled.webhook.DeliveryKind} are pure functions; {@link
 * dev.ensembled.webhook.WebhookListener} is the HTTP server.
 */
package dev.ensembled.webhook;
