/**
 * Presence: the members of rooms with their cursors, and their exchange between nodes and workers.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.sync.rooms;

import org.jspecify.annotations.NullMarked;
