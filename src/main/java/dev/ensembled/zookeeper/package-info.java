/**
 * Talks to ZooKeeper servers on any platform: reads their state, runs the sanity test, changes the membership, and
 * takes and restores snapshots.
 */
package dev.ensembled.zookeeper;
