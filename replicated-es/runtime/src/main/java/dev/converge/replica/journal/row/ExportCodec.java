package dev.converge.replica.journal.row;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingException;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The encoding of a journal export for a joining replica: a sequence of items, each tagged with a
 * letter. Input is untrusted.
 *
 * <pre>
 * C  persistence id, position, snapshot
 * R  key, position, kind, origin, LSN (0: not known), packed time, after, payload
 * F  origin, LSN from which on its log has no holes
 * </pre>
 *
 * <p>Not thread-safe.
 */
public final class ExportCodec {
  private static final int MAX_ENTRIES = 100_000;

  private final BinaryWriter out = new BinaryWriter();

  /** The contents of a page. */
  public record Page(
      List<PositionedRow> rows, List<Snapshot> snapshots, Map<ReplicaId, Long> fullFrom) {}

  public void snapshot(String persistenceId, long position, byte[] snapshot) {
    out.writeByte('C');
    out.writeModifiedUtf8(persistenceId);
    out.writeLong(position);
    out.writeBytes32(snapshot);
  }

  /** Writes a row in its stored form, with replica ids for {@code origin} and {@code after}. */
  public void row(
      String key,
      long position,
      int kind,
      ReplicaId origin,
      long lsn,
      long time,
      VersionVector after,
      byte[] payload) {
    out.writeByte('R');
    out.writeModifiedUtf8(key);
    out.writeLong(position);
    out.writeByte(kind);
    out.writeModifiedUtf8(origin.toString());
    out.writeLong(lsn);
    out.writeLong(time);
    vector(out, after);
    out.writeBytes32(payload);
  }

  public void fullFrom(ReplicaId origin, long lsn) {
    out.writeByte('F');
    out.writeModifiedUtf8(origin.toString());
    out.writeLong(lsn);
  }

  public int size() {
    return out.size();
  }

  public byte[] bytes() {
    return out.toByteArray();
  }

  /**
   * Reads a page.
   *
   * @param now wall milliseconds, for the snapshots
   * @throws IllegalArgumentException if the bytes are not a valid page
   */
  public static Page read(byte[] page, long now) {
    List<PositionedRow> rows = new ArrayList<>();
    List<Snapshot> snapshots = new ArrayList<>();
    Map<ReplicaId, Long> fullFrom = new TreeMap<>();
    BinaryReader in = new BinaryReader(page, DecodingLimits.INPUT_SIZE);
    try {
      while (in.remaining() > 0) {
        int item = in.readByte();
        switch (item) {
          case 'C' ->
              snapshots.add(
                  Snapshot.ofEntity(in.readModifiedUtf8(), in.readLong(), now, in.readBytes32()));
          case 'R' -> rows.add(row(in));
          case 'F' -> fullFrom.put(ReplicaId.parse(in.readModifiedUtf8()), in.readLong());
          default -> throw new IllegalArgumentException("unknown item tag " + item);
        }
      }
    } catch (DecodingException e) {
      throw new IllegalArgumentException("a page of a state transfer is truncated", e);
    }
    return new Page(rows, snapshots, fullFrom);
  }

  private static PositionedRow row(BinaryReader in) {
    String key = in.readModifiedUtf8();
    long position = in.readLong();
    RowKind kind = RowKind.of(in.readByte());
    ReplicaId origin = ReplicaId.parse(in.readModifiedUtf8());
    long lsn = in.readLong();
    HybridTimestamp time = HybridTimestamp.ofPacked(in.readLong());
    VersionVector after = vector(in);
    byte[] payload = in.readBytes32();
    if (kind == RowKind.PLAIN || position < 1 || lsn < 1) {
      throw new IllegalArgumentException(
          "row "
              + position
              + " of '"
              + key
              + "' ("
              + kind
              + ", LSN "
              + lsn
              + ") belongs to no log");
    }
    return new PositionedRow(key, position, kind, origin, lsn, time, after, payload, null, null);
  }

  public static void vector(BinaryWriter out, VersionVector vector) {
    Map<ReplicaId, Long> entries = vector.entries();
    out.writeFixed32(entries.size());
    for (Map.Entry<ReplicaId, Long> entry : entries.entrySet()) {
      out.writeModifiedUtf8(entry.getKey().toString());
      out.writeLong(entry.getValue());
    }
  }

  public static VersionVector vector(BinaryReader in) {
    int size = in.readFixed32();
    if (size < 0 || size > MAX_ENTRIES) {
      throw in.malformed("invalid version vector size " + size);
    }
    Map<ReplicaId, Long> entries = new TreeMap<>();
    for (int i = 0; i < size; i++) {
      entries.put(ReplicaId.parse(in.readModifiedUtf8()), in.readLong());
    }
    return VersionVector.of(entries);
  }
}
