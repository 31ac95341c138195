/**
 * Regions on Pekko Cluster Sharding: membership, placement, leases and calls between workers.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.sharding;

import org.jspecify.annotations.NullMarked;
