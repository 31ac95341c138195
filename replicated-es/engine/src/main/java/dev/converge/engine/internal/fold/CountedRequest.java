package dev.converge.engine.internal.fold;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import org.jspecify.annotations.Nullable;

/**
 * The event that took effect for a request, recorded for deduplication.
 *
 * @param id the request id, with the event's suffix if the request produced several events
 * @param dot the event's dot
 * @param time the event's time, at which the deduplication window starts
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
