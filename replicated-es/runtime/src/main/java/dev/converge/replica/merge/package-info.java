/** Combines the lists and statuses of several partitions into those of their node. */
@NullMarked
package dev.converge.replica.merge;

import org.jspecify.annotations.NullMarked;
