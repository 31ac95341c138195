/**
 * Conflict resolution for concurrent events that share a conflict key. Events are resolved one at a
 * time, in the total order, by a deterministic function that receives the preceding state and the
 * conflicting events (rivals), and returns a decision with a human-readable reason.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.engine.conflict;

import org.jspecify.annotations.NullMarked;
