/** Requests between nodes, over the links of their partitions. */
@NullMarked
package dev.converge.replica.requests;

import org.jspecify.annotations.NullMarked;
