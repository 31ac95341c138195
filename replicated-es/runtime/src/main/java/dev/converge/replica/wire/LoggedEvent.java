package dev.converge.replica.wire;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.WireException;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An event with its positions in its origin's log and in this node's journal. The array must not be
 * modified.
 *
 * <p>An event from the journal is decoded lazily, so damage affects only its entity, which can name
 * the row, and not the journal.
 */
public final class LoggedEvent {
  private final @Nullable EventRecord record;
  private final byte @Nullable [] encoded;
  private final @Nullable ReplicaId origin;
  private final long lsn;
  private final long position;
  private final boolean matches;

  private LoggedEvent(
      @Nullable EventRecord record,
      byte @Nullable [] encoded,
      @Nullable ReplicaId origin,
      long lsn,
      long position,
      boolean matches) {
    if (lsn < 0 || position < 0) {
      throw new IllegalArgumentException(
          "the log sequence number and position must not be negative: " + lsn + ", " + position);
    }
    this.record = record;
    this.encoded = encoded;
    this.origin = origin;
    this.lsn = lsn;
    this.position = position;
    this.matches = matches && record != null;
  }

  /**
   * Creates an event that was made or decoded.
   *
   * @param lsn the replica log number that its origin gave it, from 1; 0 if it is not known here:
   *     an own event before its commit
   */
  public LoggedEvent(EventRecord record, long lsn) {
    this(record, null, record.dot().replica(), lsn, 0, false);
  }

  /**
   * Returns an event as the journal has it.
   *
   * @param origin whose log it is in; null if only its bytes say so
   * @param lsn its number in that log, 0 if it is not known
   * @param position its place in this node's journal, 0 if it is not known
   * @param encoded as {@link EventRecordCodec} wrote it
   */
  public static LoggedEvent stored(
      @Nullable ReplicaId origin, long lsn, long position, byte[] encoded) {
    return new LoggedEvent(null, encoded, origin, lsn, position, false);
  }

  /** Returns a row of a log that is an event. */
  public static LoggedEvent of(LogRow row, LogEntry.Event event) {
    return new LoggedEvent(
        event.known(), event.encoded(), row.origin(), row.lsn(), row.position(), true);
  }

  /**
   * Returns the event. Decodes at each call if it came from the journal.
   *
   * @throws WireException if it is damaged
   */
  public EventRecord record() {
    return record != null ? record : EventRecordCodec.decode(Objects.requireNonNull(encoded));
  }

  /**
   * Returns the same event, decoded once and for all.
   *
   * @throws WireException if it is damaged
   */
  public LoggedEvent decoded() {
    return record != null ? this : new LoggedEvent(record(), encoded, origin, lsn, position, false);
  }

  /** Returns whether its content is known to match its hash. */
  public boolean matchesHash() {
    return matches;
  }

  /** Returns the encoded event. */
  public byte[] encoded() {
    return encoded != null ? encoded : EventRecordCodec.encode(Objects.requireNonNull(record));
  }

  /** Returns the replica whose log has the event; null if only the encoded bytes name it. */
  public @Nullable ReplicaId origin() {
    return origin;
  }

  /** Returns the replica log number that its origin gave it, from 1; 0 if it is not known. */
  public long lsn() {
    return lsn;
  }

  /** Returns the position in this node's journal; 0 if unknown. */
  public long position() {
    return position;
  }

  /** Identifies the row for messages, even if its bytes are unreadable. */
  public String where() {
    return "row "
        + (position == 0 ? "?" : position)
        + " (log number "
        + (lsn == 0 ? "?" : lsn)
        + (origin == null ? "" : " of " + origin)
        + ")";
  }

  @Override
  public boolean equals(@Nullable Object o) {
    return o instanceof LoggedEvent other
        && lsn == other.lsn
        && position == other.position
        && Arrays.equals(encoded(), other.encoded());
  }

  @Override
  public int hashCode() {
    return Long.hashCode(lsn) * 31 + Arrays.hashCode(encoded());
  }

  @Override
  public String toString() {
    return "LoggedEvent[" + where() + (record == null ? "" : ", " + record) + "]";
  }
}
