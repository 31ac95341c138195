/**
 * The feed of all final events in one total order. A final event never changes its position, so its
 * timestamp, replica and log sequence number form a cursor that identifies the same position on
 * every node.
 */
@NullMarked
package dev.converge.replica.feed.rows;

import org.jspecify.annotations.NullMarked;
