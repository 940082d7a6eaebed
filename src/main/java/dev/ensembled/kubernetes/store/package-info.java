/** Stores the accepted specs as custom resources, and handles their status, Events and removal. */
package dev.ensembled.kubernetes.store;
