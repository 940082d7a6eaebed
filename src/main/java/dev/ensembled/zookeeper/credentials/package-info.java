/**
 * The credentials that users supply in Secrets: certificates and client users. This package validates them, and
 * converts them to the form that servers read. Each platform stores Secrets in its own {@link
 * dev.ensembled.zookeeper.credentials.SecretStore}.
 */
package dev.ensembled.zookeeper.credentials;
