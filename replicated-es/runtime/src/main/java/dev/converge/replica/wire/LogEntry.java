package dev.converge.replica.wire;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.WireException;
import org.jspecify.annotations.Nullable;

/** The content of a row in a replica's log. The arrays must not be modified. */
public sealed interface LogEntry {
  /**
   * An event of an entity, by far the most frequent.
   *
   * @param key type and id of the entity, see {@link dev.converge.entity.internal.types.Keys}
   * @param encoded the event, as {@link EventRecordCodec} wrote it; kept as it came
   * @param known the same decoded, where that was done and its content matched its hash: so it is
   *     done once, while the row passes through a node; null elsewhere
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared; a copy would cost on the hot path
  record Event(String key, byte[] encoded, @Nullable EventRecord known) implements LogEntry {
    /** Creates an event that is not decoded yet. */
    public Event(String key, byte[] encoded) {
      this(key, encoded, null);
    }

    /**
     * Returns the event. Decodes at each call, O(bytes), unless it is {@link #known}.
     *
     * @throws WireException if the bytes are damaged
     */
    public EventRecord record() {
      return known != null ? known : EventRecordCodec.decode(encoded);
    }

    /** Returns the entry without its decoded form, for retention. */
    public Event bare() {
      return known == null ? this : new Event(key, encoded);
    }
  }

  /**
   * A replica counts from here on; its sponsor wrote this.
   *
   * @param encoded a {@code JoinRecord}
   */
  @SuppressWarnings("ArrayRecordComponent") // as above
  record Join(byte[] encoded) implements LogEntry {}

  /**
   * Events of this origin behind this row count everything up to here as seen.
   *
   * @param seen {origin → LSN}
   */
  record Floor(VersionVector seen) implements LogEntry {}
}
