package dev.converge.replica.journal.write;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.journal.database.Statements;
import dev.converge.replica.journal.index.EntityIndex;
import dev.converge.replica.journal.index.ErasedEntities;
import dev.converge.replica.journal.row.ExportCodec;
import dev.converge.replica.journal.row.PositionedRow;
import dev.converge.replica.journal.row.ReplicaTable;
import dev.converge.replica.journal.row.Snapshot;
import dev.converge.replica.wire.ConvergeSerializer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * The steps by which an empty replica imports another replica's journal. Rows and snapshots keep
 * their positions, and no row counts as stored before the last step. Used by one thread.
 */
public sealed interface Importing extends Job {
  /** Drops what an earlier attempt left. */
  record Begin(EntityIndex index, ErasedEntities erased, CompletableFuture<Void> done)
      implements Importing {
    @Override
    public String what() {
      return "the start of a state transfer";
    }

    @Override
    public long bytes() {
      return 0;
    }

    @Override
    @SuppressWarnings("NullAway") // null is the only value of Void
    public Runnable plan(Batch batch) {
      requireNew(batch.head());
      batch.also(Begin::clear);
      return () -> {
        index.clear();
        erased.clear();
        done.complete(null);
      };
    }

    private static void clear(Connection connection) throws SQLException {
      Statements.update(connection, "DELETE FROM \"event_log\"");
      Statements.update(connection, "DELETE FROM \"entity_run\"");
      Statements.update(
          connection,
          "DELETE FROM \"snapshot\" WHERE \"snapshot_ser_id\" = ? AND \"snapshot_ser_manifest\" = ?",
          ConvergeSerializer.IDENTIFIER,
          Snapshot.ENTITY_MANIFEST);
      Statements.update(connection, "DELETE FROM \"history_mark\"");
      Statements.update(connection, "DELETE FROM \"log_compacted\"");
      Statements.update(connection, "DELETE FROM \"erased_entity\"");
    }
  }

  /** Adds a page. */
  record Page(ExportCodec.Page page, ReplicaTable replicas, CompletableFuture<Void> done)
      implements Importing {
    @Override
    public String what() {
      return "a page of a state transfer";
    }

    @Override
    public long bytes() {
      long sum = 0;
      for (PositionedRow row : page.rows()) {
        sum += row.payload().length;
      }
      for (Snapshot snapshot : page.snapshots()) {
        sum += snapshot.payload().length;
      }
      return sum;
    }

    /** Returns the replicas whose numbers the rows need. */
    public TreeSet<ReplicaId> named() {
      TreeSet<ReplicaId> named = new TreeSet<>(page.fullFrom().keySet());
      for (PositionedRow row : page.rows()) {
        ReplicaId origin = row.origin();
        if (origin != null) {
          named.add(origin);
        }
        named.addAll(row.after().entries().keySet());
      }
      return named;
    }

    @Override
    @SuppressWarnings("NullAway") // null is the only value of Void
    public Runnable plan(Batch batch) {
      requireNew(batch.head());
      batch.imports(page.rows());
      page.snapshots().forEach(batch::save);
      batch.also(this::fullFrom);
      return () -> done.complete(null);
    }

    private void fullFrom(Connection connection) throws SQLException {
      for (Map.Entry<ReplicaId, Long> log : page.fullFrom().entrySet()) {
        Statements.update(
            connection,
            "INSERT INTO \"log_compacted\" (\"origin\", \"full_from\") VALUES (?, ?)",
            replicas.numberOf(log.getKey()),
            log.getValue());
      }
    }
  }

  /**
   * The end of an import, after which its rows count as held.
   *
   * @param nextPosition the position after all imported rows
   */
  record End(
      VersionVector held,
      long nextPosition,
      Map<String, byte[]> states,
      CompletableFuture<Void> done)
      implements Importing {
    @Override
    public String what() {
      return "the end of a state transfer";
    }

    @Override
    public boolean isForced() {
      return true;
    }

    @Override
    public long bytes() {
      return 0;
    }

    @Override
    @SuppressWarnings("NullAway") // null is the only value of Void
    public Runnable plan(Batch batch) {
      requireNew(batch.head());
      batch.take(batch.head().imported(held, nextPosition));
      long last = batch.head().nextPosition() - 1;
      batch.also(connection -> Statements.update(connection, HeadRow.SET_INDEXED, last));
      states.forEach(batch::put);
      return () -> done.complete(null);
    }
  }

  private static void requireNew(LogHead head) {
    if (head.nextLsn() > 1 || !head.others().isEmpty()) {
      throw new IllegalStateException(
          "only an empty replica can import another replica's rows, but this one holds "
              + head.held());
    }
  }
}
