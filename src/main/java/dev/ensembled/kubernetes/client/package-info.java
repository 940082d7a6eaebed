/** Access to the API server: clients, caches, error handling, and tracking of our own writes. */
package dev.ensembled.kubernetes.client;
