package dev.converge.engine.fold;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import org.jspecify.annotations.Nullable;

/**
 * An event that counts for a request.
 *
 * @param id the request's name, with the event's mark if it is one of several
 * @param dot the event
 * @param time the event's time, from which the id is remembered
 * @param commandHash a short hash of the request's command, if the event has one
 */
public record CountedRequest(
    OriginId id, Dot dot, HybridTimestamp time, @Nullable Long commandHash) {
  /** Creates a request whose command is unknown. */
  public CountedRequest(OriginId id, Dot dot, HybridTimestamp time) {
    this(id, dot, time, null);
  }

  static CountedRequest of(OriginId id, ReplicatedEvent<?> event) {
    return new CountedRequest(id, event.dot(), event.time(), event.fields().commandHash());
  }
}
