package dev.converge.replica.journal.row;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingException;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.wire.LogEntry;
import java.util.Map;
import java.util.TreeMap;

/**
 * A log entry as table columns: key, kind and payload.
 *
 * <p>A floor's payload has, for each replica, the length of its id (one byte), the id in ASCII, and
 * the LSN (8 bytes, big-endian).
 *
 * @param key the persistence id; empty for an entry that belongs to no entity
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record EntryColumns(String key, RowKind kind, byte[] payload) {
  /** The key of rows that belong to no entity. Pekko allows no such persistence id. */
  public static final String NO_ENTITY = "";

  public static EntryColumns of(LogEntry entry) {
    return switch (entry) {
      case LogEntry.Event event -> new EntryColumns(event.key(), RowKind.EVENT, event.encoded());
      case LogEntry.Join join -> new EntryColumns(NO_ENTITY, RowKind.JOIN, join.encoded());
      case LogEntry.Floor floor -> new EntryColumns(NO_ENTITY, RowKind.FLOOR, vector(floor.seen()));
    };
  }

  /**
   * Decodes the entry.
   *
   * @throws IllegalArgumentException if the bytes are not a valid entry
   */
  public LogEntry entry() {
    return switch (kind) {
      case EVENT -> new LogEntry.Event(key, payload);
      case JOIN -> new LogEntry.Join(payload);
      case FLOOR -> new LogEntry.Floor(vector(payload));
      case PLAIN ->
          throw new IllegalArgumentException(
              "a message of " + key + " belongs to no replica's log");
    };
  }

  private static byte[] vector(VersionVector vector) {
    BinaryWriter out = new BinaryWriter();
    vector.entries().forEach((id, lsn) -> out.writeString(id.toString()).writeLong(lsn));
    return out.toByteArray();
  }

  private static VersionVector vector(byte[] bytes) {
    BinaryReader in = new BinaryReader(bytes, DecodingLimits.INPUT_SIZE);
    Map<ReplicaId, Long> entries = new TreeMap<>();
    try {
      while (in.remaining() > 0) {
        entries.put(ReplicaId.parse(in.readString()), in.readLong());
      }
    } catch (DecodingException e) {
      throw new IllegalArgumentException(
          "a floor record of " + bytes.length + " bytes is truncated", e);
    }
    return VersionVector.of(entries);
  }
}
