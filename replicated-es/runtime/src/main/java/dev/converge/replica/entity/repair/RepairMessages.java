package dev.converge.replica.entity.repair;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.entity.internal.StateHash;
import dev.converge.replica.wire.CborRecords;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The requests and responses with which peers compare states and copy damaged rows. */
final class RepairMessages {
  private RepairMessages() {}

  record RowRequest(String origin, long lsn) {}

  @SuppressWarnings("ArrayRecordComponent") // read once
  record RowResponse(@Nullable String after, @Nullable String key, byte @Nullable [] event) {}

  record HashRequest(String key) {}

  @SuppressWarnings("ArrayRecordComponent") // read once
  record HashResponse(@Nullable String version, byte @Nullable [] hash, int codecVersion) {}

  static RowResponse of(Optional<LogRow> row) {
    return row.isPresent() && row.get().entry() instanceof LogEntry.Event event
        ? new RowResponse(CborRecords.vector(row.get().after()), event.key(), event.encoded())
        : new RowResponse(null, null, null);
  }

  /** Returns the row, or null if the peer does not have it. */
  static @Nullable LogRow row(ReplicaId origin, long lsn, RowResponse response) {
    return response.key() == null || response.event() == null || response.after() == null
        ? null
        : new LogRow(
            origin,
            lsn,
            CborRecords.vector(response.after()),
            new LogEntry.Event(response.key(), response.event()),
            0);
  }

  static HashResponse of(@Nullable StateHash hash) {
    return hash == null
        ? new HashResponse(null, null, 0)
        : new HashResponse(CborRecords.vector(hash.version()), hash.hash(), hash.codecVersion());
  }

  static @Nullable StateHash hash(HashResponse response) {
    return response.version() == null || response.hash() == null
        ? null
        : new StateHash(
            CborRecords.vector(response.version()), response.hash(), response.codecVersion());
  }
}
