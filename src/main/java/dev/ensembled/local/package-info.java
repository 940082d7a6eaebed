/**
 * The local platform: real ZooKeeper servers as child processes on loopback, with store, data and logs in one
 * directory. Start at {@link dev.ensembled.local.LocalPlatform}.
 */
package dev.ensembled.local;
