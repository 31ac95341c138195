/** Builds the pages of the feed from the final rows of one or several partitions. */
@NullMarked
package dev.converge.replica.feed;

import org.jspecify.annotations.NullMarked;
