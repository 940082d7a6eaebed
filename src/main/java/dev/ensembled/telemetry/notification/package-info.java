/**
 * Sends notifications to external receivers over HTTP. A failing receiver delays neither the reconcile cycles nor other
 * receivers.
 */
package dev.ensembled.telemetry.notification;
