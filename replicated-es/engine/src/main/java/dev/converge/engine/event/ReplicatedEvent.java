package dev.converge.engine.event;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An event of an entity, with the metadata that is stored and replicated with it.
 *
 * <p>Immutable and thread-safe if the payload is.
 *
 * @param dot the event's unique id within the entity
 * @param time the hybrid timestamp of its creation, which is later than that of every event in
 *     {@code context} and every earlier event of its replica, except those that it {@linkplain
 *     #continues continues}
 * @param context the events that its author had observed, excluding the event itself. It need not
 *     include all earlier events of the same replica
 * @param schemaVersion the version of the payload's schema, starting at 1
 * @param originId the id of the request that produced the event, or null
 * @param fields optional metadata
 * @param hash the hash of all other parts, using the serialized payload
 * @param payload the application's event
 * @param <E> the event type
 */
public record ReplicatedEvent<E>(
    Dot dot,
    HybridTimestamp time,
    CausalContext context,
    int schemaVersion,
    @Nullable OriginId originId,
    EventFields fields,
    ContentHash hash,
    E payload) {

  /**
   * The total order in which events are folded: by time, then replica id, then sequence number. It
   * is consistent with causality, because an event is later than all events that it depends on, or
   * {@linkplain #continues continues} them.
   */
  public static final Comparator<ReplicatedEvent<?>> TOTAL_ORDER =
      (a, b) -> {
        int byTime = a.time.compareTo(b.time);
        return byTime != 0 ? byTime : a.dot.compareTo(b.dot);
      };

  /**
   * Validates the properties that do not depend on other events.
   *
   * @throws IllegalArgumentException if the schema version is less than 1, or the event depends on
   *     itself or on a later event of its own replica
   */
  public ReplicatedEvent {
    Objects.requireNonNull(time, "time");
    Objects.requireNonNull(hash, "hash");
    Objects.requireNonNull(payload, "payload");
    if (schemaVersion < 1) {
      throw new IllegalArgumentException(
          "event " + dot + ": the schema version must be at least 1, but was " + schemaVersion);
    }
    if (context.next(dot.replica()).sequence() > dot.sequence()) {
      throw new IllegalArgumentException(
          "event " + dot + " depends on itself or on a later event of its replica: " + context);
    }
  }

  /** Creates an event without fields. */
  public ReplicatedEvent(
      Dot dot,
      HybridTimestamp time,
      CausalContext context,
      int schemaVersion,
      @Nullable OriginId originId,
      ContentHash hash,
      E payload) {
    this(dot, time, context, schemaVersion, originId, EventFields.NONE, hash, payload);
  }

  /** Creates an event without fields and computes its hash. */
  public static <E> ReplicatedEvent<E> of(
      Dot dot,
      HybridTimestamp time,
      CausalContext context,
      int schemaVersion,
      @Nullable OriginId originId,
      E payload,
      byte[] payloadBytes) {
    return of(dot, time, context, schemaVersion, originId, EventFields.NONE, payload, payloadBytes);
  }

  /**
   * Creates an event and computes its hash.
   *
   * @param payloadBytes the serialized payload
   */
  public static <E> ReplicatedEvent<E> of(
      Dot dot,
      HybridTimestamp time,
      CausalContext context,
      int schemaVersion,
      @Nullable OriginId originId,
      EventFields fields,
      E payload,
      byte[] payloadBytes) {
    return new ReplicatedEvent<>(
        dot,
        time,
        context,
        schemaVersion,
        originId,
        fields,
        ContentHash.of(dot, time, context, schemaVersion, originId, fields, payloadBytes),
        payload);
  }

  /** Returns the replica that wrote the event. */
  public ReplicaId replica() {
    return dot.replica();
  }

  /**
   * Returns whether the event was written again, with a new dot and a later {@link #time}, because
   * its node was suspended or retired before it had replicated the event.
   */
  public boolean isRecovered() {
    return fields.originalTime() != null;
  }

  /**
   * Returns the time when the event was first written, which is {@link #time} unless it {@linkplain
   * #isRecovered is recovered}.
   */
  public HybridTimestamp originalTime() {
    HybridTimestamp original = fields.originalTime();
    return original == null ? time : original;
  }

  /** Returns the caller's name at the time of the command; null if unknown. */
  public @Nullable String by() {
    return fields.author();
  }

  /** Returns the user for whom the {@linkplain #by caller} wrote; null if it named none. */
  public @Nullable String onBehalfOf() {
    return fields.attribution().onBehalfOf();
  }

  /**
   * Returns when a device made the write, in milliseconds since 1970, which may be long before
   * {@link #time}. It is the device's claim, and no node verifies it. Null for other writes, and if
   * the device could not tell.
   */
  public @Nullable Long deviceTime() {
    return fields.attribution().deviceTime();
  }

  /**
   * Returns whether this is a later event of the command that wrote {@code other}, and is set aside
   * together with it. Such events have the same time, so no other event is ordered between them.
   */
  public boolean continues(ReplicatedEvent<?> other) {
    long distance = dot.sequence() - other.dot.sequence();
    return time.equals(other.time)
        && replica().equals(other.replica())
        && distance > 0
        && distance <= fields.eventsBefore();
  }

  /** Returns whether this event's author had observed {@code other}. */
  public boolean dependsOn(ReplicatedEvent<?> other) {
    return context.contains(other.dot);
  }

  /**
   * Returns whether neither event's author had observed the other, based on their contexts only.
   */
  public boolean concurrentWith(ReplicatedEvent<?> other) {
    return !dot.equals(other.dot) && !dependsOn(other) && !other.dependsOn(this);
  }

  /**
   * Returns whether the hash matches the event's parts. A receiver checks this before decoding the
   * payload.
   *
   * @param payloadBytes the serialized payload as received
   */
  public boolean hasContent(byte[] payloadBytes) {
    return hash.equals(
        ContentHash.of(dot, time, context, schemaVersion, originId, fields, payloadBytes));
  }
}
