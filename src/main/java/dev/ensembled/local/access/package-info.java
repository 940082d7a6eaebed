/** How commands find a local daemon and authenticate to its API. */
package dev.ensembled.local.access;
