/** HTTP and SSH connections to the Git server, with size limits and a deadline. */
package dev.ensembled.git.transport;
