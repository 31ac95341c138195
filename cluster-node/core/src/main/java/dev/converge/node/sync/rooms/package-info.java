/**
 * Presence: the members of rooms with their cursors, and their exchange between nodes and workers.
 */
@NullMarked
package dev.converge.node.sync.rooms;

import org.jspecify.annotations.NullMarked;
