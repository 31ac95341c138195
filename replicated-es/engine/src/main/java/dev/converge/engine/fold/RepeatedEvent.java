package dev.converge.engine.fold;

import dev.converge.crdt.clock.Dot;

/**
 * An event that duplicates an earlier request.
 *
 * @param dot the duplicate event
 * @param counted the event that took effect instead
 */
public record RepeatedEvent(Dot dot, Dot counted) {}
