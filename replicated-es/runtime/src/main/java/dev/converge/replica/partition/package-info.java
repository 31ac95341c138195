/** The division of entities into partitions. It has no I/O and depends on no other package here. */
@NullMarked
package dev.converge.replica.partition;

import org.jspecify.annotations.NullMarked;
