/** Requests between nodes, over the links of their partitions. */
@NullMarked
package dev.converge.pekko.requests;

import org.jspecify.annotations.NullMarked;
