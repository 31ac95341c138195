package dev.converge.entity.internal.types;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.engine.event.ContentHash;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One replicated event as it is stored and sent between replicas: the envelope, and the payload as
 * bytes.
 *
 * <p>The arrays must not be modified.
 *
 * @param dot the event's unique id
 * @param time its hybrid time, the first key of the total order
 * @param context the events that it depends on, excluding itself
 * @param schemaVersion the payload's schema version, from 1
 * @param originId identifies the client's request, if the event has one
 * @param fields its additional metadata
 * @param hash SHA-256 over all the rest
 * @param payload the event, as the entity type's codec wrote it
 */
@SuppressWarnings(
    "ArrayRecordComponent") // with equals of its own; copies would cost on the hot path
public record EventRecord(
    Dot dot,
    HybridTimestamp time,
    CausalContext context,
    int schemaVersion,
    @Nullable String originId,
    EventFields fields,
    byte[] hash,
    byte[] payload) {

  /** Creates an event without fields. */
  public EventRecord(
      Dot dot,
      HybridTimestamp time,
      CausalContext context,
      int schemaVersion,
      @Nullable String originId,
      byte[] hash,
      byte[] payload) {
    this(dot, time, context, schemaVersion, originId, EventFields.NONE, hash, payload);
  }

  /** Returns an event of the engine, with the bytes of its payload. */
  public static EventRecord of(ReplicatedEvent<?> event, byte[] payload) {
    OriginId originId = event.originId();
    return new EventRecord(
        event.dot(),
        event.time(),
        event.context(),
        event.schemaVersion(),
        originId == null ? null : originId.value(),
        event.fields(),
        event.hash().bytes(),
        payload);
  }

  /**
   * Converts this record to an engine event.
   *
   * @param read what the payload says
   * @throws IllegalArgumentException if the parts are none of an event
   */
  public <E> ReplicatedEvent<E> event(E read) {
    return new ReplicatedEvent<>(
        dot, time, context, schemaVersion, origin(), fields, ContentHash.ofBytes(hash), read);
  }

  /**
   * Returns the hash that belongs to these parts: {@link #hash}, unless something was damaged.
   *
   * @throws IllegalArgumentException if the origin id is none
   */
  public ContentHash contentHash() {
    return ContentHash.of(dot, time, context, schemaVersion, origin(), fields, payload);
  }

  /** Returns whether its hash is that of its parts; errors as {@link #contentHash}. */
  public boolean hasItsHash() {
    return Arrays.equals(hash, contentHash().bytes());
  }

  private @Nullable OriginId origin() {
    return originId == null ? null : new OriginId(originId);
  }

  @Override
  public boolean equals(Object o) {
    return o instanceof EventRecord other
        && dot.equals(other.dot)
        && time.equals(other.time)
        && context.equals(other.context)
        && schemaVersion == other.schemaVersion
        && Objects.equals(originId, other.originId)
        && fields.equals(other.fields)
        && Arrays.equals(hash, other.hash)
        && Arrays.equals(payload, other.payload);
  }

  @Override
  public int hashCode() {
    return 31 * dot.hashCode() + Arrays.hashCode(hash);
  }

  @Override
  public String toString() {
    return "EventRecord[" + dot + " at " + time + ", " + payload.length + " bytes]";
  }

  /** Returns a copy with other fields, to be written again. Its hash is not updated. */
  public EventRecord with(EventFields other) {
    return new EventRecord(dot, time, context, schemaVersion, originId, other, hash, payload);
  }
}
