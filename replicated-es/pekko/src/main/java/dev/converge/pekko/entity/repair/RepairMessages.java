package dev.converge.pekko.entity.repair;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.pekko.StateHash;
import dev.converge.pekko.wire.CborRecords;
import dev.converge.pekko.wire.LogEntry;
import dev.converge.pekko.wire.LogRow;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The requests and responses with which peers compare states and copy damaged rows. */
final class RepairMessages {
  private RepairMessages() {}

  record RowQuestion(String origin, long lsn) {}

  @SuppressWarnings("ArrayRecordComponent") // read once
  record RowAnswer(@Nullable String after, @Nullable String key, byte @Nullable [] event) {}

  record HashQuestion(String key) {}

  @SuppressWarnings("ArrayRecordComponent") // read once
  record HashAnswer(@Nullable String version, byte @Nullable [] hash, int codecVersion) {}

  static RowAnswer of(Optional<LogRow> row) {
    return row.isPresent() && row.get().entry() instanceof LogEntry.Event event
        ? new RowAnswer(CborRecords.vector(row.get().after()), event.key(), event.encoded())
        : new RowAnswer(null, null, null);
  }

  /** Returns the row, or null if the peer does not have it. */
  static @Nullable LogRow row(ReplicaId origin, long lsn, RowAnswer answer) {
    return answer.key() == null || answer.event() == null || answer.after() == null
        ? null
        : new LogRow(
            origin,
            lsn,
            CborRecords.vector(answer.after()),
            new LogEntry.Event(answer.key(), answer.event()),
            0);
  }

  static HashAnswer of(@Nullable StateHash hash) {
    return hash == null
        ? new HashAnswer(null, null, 0)
        : new HashAnswer(CborRecords.vector(hash.version()), hash.hash(), hash.codecVersion());
  }

  static @Nullable StateHash hash(HashAnswer answer) {
    return answer.version() == null || answer.hash() == null
        ? null
        : new StateHash(CborRecords.vector(answer.version()), answer.hash(), answer.codecVersion());
  }
}
