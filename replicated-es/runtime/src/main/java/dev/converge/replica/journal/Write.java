package dev.converge.replica.journal;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.journal.row.PositionedRow;
import dev.converge.replica.journal.row.Row;
import dev.converge.replica.journal.write.Batch;
import dev.converge.replica.journal.write.Job;
import dev.converge.replica.journal.write.LogHead;
import dev.converge.replica.wire.Erased;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The messages of one persistent actor that are written atomically.
 *
 * @param persistenceId the actor's id
 * @param rows at least one, in ascending order of their sequence numbers
 * @param done completed with null after the commit. It fails with a {@link FencedException} if a
 *     local event is not later than the watermark, with an {@link ErasedException} if the entity is
 *     erased, and otherwise with the database's error
 */
public record Write(String persistenceId, List<Row> rows, CompletableFuture<Void> done)
    implements Job {
  /** Returns the write of an entity's own events. */
  static Write of(String key, List<EventRecord> events, CompletableFuture<Void> done) {
    List<Row> rows = new ArrayList<>(events.size());
    events.forEach(event -> rows.add(Row.of(event)));
    return new Write(key, rows, done);
  }

  @Override
  public String what() {
    return "a write to " + persistenceId;
  }

  @Override
  public long bytes() {
    long sum = 0;
    for (Row row : rows) {
      sum += row.payload().length;
    }
    return sum;
  }

  @Override
  @SuppressWarnings("NullAway") // null is the only value of Void
  public Runnable plan(Batch batch) {
    if (batch.isErased(persistenceId) && !isMissingRecord(batch)) {
      throw new ErasedException(persistenceId);
    }
    batch.take(appendTo(batch.head(), batch.after()));
    return () -> done.complete(null);
  }

  private boolean isMissingRecord(Batch batch) {
    EventRecord first = rows.get(0).event();
    return first != null && Erased.isRecord(first) && batch.lacksErasureRecord(persistenceId);
  }

  /**
   * Appends the messages to the logs. Local events get their positions; ordinary messages keep
   * theirs.
   *
   * @throws FencedException if an event is not later than the watermark
   * @throws IllegalArgumentException if an event belongs to another replica
   */
  LogHead.Step appendTo(LogHead head, VersionVector after) {
    long position = head.nextPosition();
    long lsn = head.nextLsn();
    ReplicaId self = head.self();
    List<PositionedRow> positioned = new ArrayList<>(rows.size());
    for (Row row : rows) {
      EventRecord event = row.event();
      if (event == null) {
        positioned.add(PositionedRow.plain(persistenceId, row));
      } else if (!event.dot().replica().equals(self)) {
        throw new IllegalArgumentException(
            "an event of "
                + event.dot().replica()
                + " must be replicated through its log, and cannot be written by "
                + persistenceId);
      } else if (event.time().compareTo(head.watermark()) <= 0) {
        throw new FencedException(
            "an event of "
                + persistenceId
                + " is older than this replica's watermark; retry the command");
      } else {
        LogEntry entry = new LogEntry.Event(persistenceId, row.payload(), event);
        LogRow listed = new LogRow(self, lsn++, after, entry, position++);
        positioned.add(PositionedRow.of(listed, event.time()));
      }
    }
    return new LogHead.Step(
        new LogHead(self, position, lsn, head.others(), head.watermark()), positioned);
  }
}
