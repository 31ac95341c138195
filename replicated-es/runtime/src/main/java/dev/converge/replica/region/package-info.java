/** Reaches the entities, hooks and feed of the partitions that other workers of a region host. */
@NullMarked
package dev.converge.replica.region;

import org.jspecify.annotations.NullMarked;
