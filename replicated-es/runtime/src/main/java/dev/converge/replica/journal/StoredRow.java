package dev.converge.replica.journal;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.journal.row.Columns;
import dev.converge.replica.journal.row.DependencyCodec;
import dev.converge.replica.journal.row.EntryColumns;
import dev.converge.replica.journal.row.ReplicaTable;
import dev.converge.replica.journal.row.RowChecksum;
import dev.converge.replica.journal.row.RowKind;
import dev.converge.replica.wire.Erased;
import dev.converge.replica.wire.EventRecordCodec;
import dev.converge.replica.wire.LogRow;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * One row as it was read.
 *
 * @param key the persistence id; empty for a row that belongs to no entity
 * @param position the sequence number of persistence
 * @param originNumber 0 if the row is in no log
 * @param origin null if the row is in no log
 * @param lsn 0 if the row is in no log
 * @param time packed; 0 if it has none
 * @param after see {@link DependencyCodec}
 * @param check the checksum that was stored with it; null where it was not read
 * @param payload the bytes
 * @param plain the rest of an ordinary message, else null
 */
@SuppressWarnings("ArrayRecordComponent") // handed on once, never compared
record StoredRow(
    String key,
    long position,
    int kind,
    int originNumber,
    @Nullable ReplicaId origin,
    long lsn,
    long time,
    byte[] after,
    @Nullable Integer check,
    byte[] payload,
    @Nullable Plain plain) {

  private static final byte[] NOTHING = new byte[0];

  /**
   * The columns that only ordinary messages have.
   *
   * @param serializer identifier of the serializer that wrote the payload
   * @param manifest that serializer's manifest
   * @param adapterManifest the event adapter's manifest; mostly empty
   * @param writer Pekko's id of the writing actor instance
   * @param timestamp wall milliseconds
   */
  record Plain(
      int serializer, String manifest, String adapterManifest, String writer, long timestamp) {}

  /** Reads the {@link Columns#EVENT}. */
  public static StoredRow read(ResultSet rows, ReplicaTable replicas) throws SQLException {
    int kind = rows.getInt(3);
    int origin = rows.getInt(4);
    byte[] after = rows.getBytes(7);
    int check = rows.getInt(8);
    boolean checked = !rows.wasNull();
    byte[] payload = rows.getBytes(9);
    return new StoredRow(
        rows.getString(2),
        rows.getLong(1),
        kind,
        origin,
        origin == 0 ? null : replicas.replicaOf(origin),
        rows.getLong(5),
        rows.getLong(6),
        after == null ? NOTHING : after,
        checked ? check : null,
        payload == null ? NOTHING : payload,
        null);
  }

  /** Reads the columns of a {@link Columns#MESSAGE}. */
  public static StoredRow message(ResultSet rows) throws SQLException {
    int check = rows.getInt(3);
    boolean checked = !rows.wasNull();
    byte[] payload = rows.getBytes(4);
    return new StoredRow(
        rows.getString(1),
        rows.getLong(2),
        RowKind.PLAIN.code(),
        0,
        null,
        0,
        0,
        NOTHING,
        checked ? check : null,
        payload == null ? NOTHING : payload,
        new Plain(
            rows.getInt(5),
            rows.getString(6),
            rows.getString(7),
            rows.getString(8),
            rows.getLong(9)));
  }

  /**
   * Compares the row with its checksum. O(bytes).
   *
   * @throws DamagedRowException if they do not match
   */
  public void verify() {
    if (check != null && checksum() != check) {
      throw damaged("its checksum does not match", null);
    }
  }

  private int checksum() {
    try {
      return RowChecksum.of(key, RowKind.of(kind), originNumber, lsn, time, after, payload);
    } catch (IllegalArgumentException e) {
      throw damaged(String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * Returns the row of an erased entity, without its contents. A damaged row loses its whole
   * payload, and stays damaged until a peer's copy replaces it.
   */
  public StoredRow erased() {
    if (kind != RowKind.EVENT.code()) {
      return this;
    }
    try {
      verify();
      EventRecord before = EventRecordCodec.decode(payload);
      EventRecord after = Erased.of(before);
      if (after == before) {
        return this;
      }
      byte[] bytes = EventRecordCodec.encode(after);
      int now = RowChecksum.of(key, RowKind.EVENT, originNumber, lsn, time, this.after, bytes);
      return with(bytes, now);
    } catch (DamagedRowException | WireException e) {
      return with(NOTHING, check == null ? 0 : check);
    }
  }

  private StoredRow with(byte[] bytes, int checksum) {
    return new StoredRow(
        key, position, kind, originNumber, origin, lsn, time, after, checksum, bytes, plain);
  }

  /**
   * Returns the row of a log.
   *
   * @throws DamagedRowException if it is not what was written
   */
  public LogRow toLogRow(DependencyCodec dependencyCodec, ReplicaTable replicas) {
    verify();
    if (origin == null) {
      throw damaged("it belongs to no known log", null);
    }
    try {
      VersionVector vector = dependencyCodec.vector(after, replicas::replicaOf);
      return new LogRow(
          origin, lsn, vector, new EntryColumns(key, RowKind.of(kind), payload).entry(), position);
    } catch (IllegalArgumentException e) {
      throw damaged(String.valueOf(e.getMessage()), e);
    }
  }

  public DamagedRowException damaged(String why, @Nullable Throwable cause) {
    return new DamagedRowException(key, position, origin, lsn, why, cause);
  }
}
