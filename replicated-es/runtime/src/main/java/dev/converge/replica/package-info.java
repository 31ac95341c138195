/**
 * One node's replicas: its partitions, and what they share. The subpackages are the runtime of
 * entities.
 */
@NullMarked
package dev.converge.replica;

import org.jspecify.annotations.NullMarked;
