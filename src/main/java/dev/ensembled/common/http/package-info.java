/** HTTP clients for the servers that the daemon calls, with CAs and credentials from mounted files. */
package dev.ensembled.common.http;
