/** Regions on Pekko Cluster Sharding: membership, placement, leases and calls between workers. */
@NullMarked
package dev.converge.sharding;

import org.jspecify.annotations.NullMarked;
