/**
 * A node's relation to its peers: finding them, reporting which are reachable, and simulating
 * partitions. Membership itself is the replica set, and all traffic uses the peer connections.
 */
@NullMarked
package dev.converge.node.cluster.internal;

import org.jspecify.annotations.NullMarked;
