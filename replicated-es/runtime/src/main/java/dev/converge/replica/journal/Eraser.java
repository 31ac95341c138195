package dev.converge.replica.journal;

import dev.converge.replica.journal.database.FileScrubber;
import dev.converge.replica.journal.database.Statements;
import dev.converge.replica.journal.database.UpkeepThreads;
import dev.converge.replica.journal.database.WriteAccess;
import dev.converge.replica.journal.history.MarkSql;
import dev.converge.replica.journal.index.ErasedEntities;
import dev.converge.replica.journal.index.ErasedEntities.Stage;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.SerialExecutor;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;

/**
 * Removes the data of erased entities from the journal, in small transactions alongside the
 * committer. Rows keep their positions and lose their contents, and snapshots are deleted. The file
 * is then scrubbed of the former bytes. After a crash or an error, it resumes at the stored stage.
 * Thread-safe.
 */
final class Eraser implements AutoCloseable {
  private static final Logger LOG = Loggers.of(Eraser.class);
  private static final int CHUNK = 200;
  private static final Duration AGAIN = Duration.ofSeconds(1);

  private final WriteAccess writing;
  private final LogReader reader;
  private final ErasedEntities erased;
  private final FileScrubber scrubber;
  private final SerialExecutor worker;

  /** The entities that are overwritten and wait for the scrubber. Used by the worker only. */
  private final Set<String> overwritten = new HashSet<>();

  Eraser(
      WriteAccess writing,
      LogReader reader,
      ErasedEntities erased,
      FileScrubber scrubber,
      SerialExecutor worker) {
    this.writing = writing;
    this.reader = reader;
    this.erased = erased;
    this.scrubber = scrubber;
    this.worker = worker;
    erased.onDecided(() -> begin(Duration.ZERO));
    if (erased.hasDecided()) {
      begin(Duration.ZERO);
    }
  }

  private void begin(Duration delay) {
    worker.later(delay, this::work);
  }

  private void work() {
    List<String> keys = new ArrayList<>();
    try {
      for (String key : erased.decided()) {
        if (!overwritten.contains(key)) {
          erase(key);
          keys.add(key);
        }
      }
    } catch (SQLException | RuntimeException e) {
      retry(e);
    }
    if (!keys.isEmpty()) {
      overwritten.addAll(keys);
      scrubber.scrub().thenRun(() -> worker.execute(() -> finish(keys)));
    }
  }

  private void finish(List<String> keys) {
    keys.forEach(overwritten::remove);
    try {
      for (String key : keys) {
        reach(key, Stage.IN_JOURNAL);
        LOG.info("erased {} from the journal", key);
      }
    } catch (SQLException | RuntimeException e) {
      retry(e);
    }
  }

  private void retry(Exception cause) {
    if (cause instanceof FencedException) {
      return; // the new owner resumes the erasure
    }
    LOG.warn("an erasure failed and will be retried: {}", cause.getMessage());
    begin(AGAIN);
  }

  /**
   * Removes an entity's contents in O(its rows). Rows that arrive later are stored without
   * contents.
   */
  private void erase(String key) throws SQLException {
    writing.transaction(connection -> {
      MarkSql.erase(connection, key);
      return Statements.update(
          connection, "DELETE FROM \"snapshot\" WHERE \"persistence_id\" = ?", key);
    });
    long next = 1;
    while (true) {
      // Reads already hide the contents of an erased entity.
      List<StoredRow> rows = reader.rows(key, next, Long.MAX_VALUE, CHUNK);
      if (rows.isEmpty()) {
        break;
      }
      writing.transaction(connection -> overwrite(connection, rows));
      next = rows.getLast().position() + 1;
    }
  }

  private static int overwrite(Connection connection, List<StoredRow> rows) throws SQLException {
    try (PreparedStatement update =
        connection.prepareStatement(
            "UPDATE \"event_log\" SET \"event_payload\" = ?, \"crc\" = ? WHERE \"position\" = ?")) {
      for (StoredRow row : rows) {
        Integer check = row.check();
        update.setBytes(1, row.payload());
        update.setInt(2, check == null ? 0 : check);
        update.setLong(3, row.position());
        update.addBatch();
      }
      update.executeBatch();
    }
    return rows.size();
  }

  private void reach(String key, Stage stage) throws SQLException {
    writing.transaction(connection -> {
      ErasedEntities.write(connection, key, stage);
      return key;
    });
    erased.reached(key, stage);
  }

  /** Records that no archive holds events of these entities any more. */
  void archived(Set<String> keys) throws SQLException {
    for (String key : keys) {
      reach(key, Stage.DONE);
    }
  }

  /** Ends after what is in progress. */
  @Override
  public void close() {
    if (!UpkeepThreads.stop(worker)) {
      LOG.warn("timed out waiting for an erasure in progress; it resumes at the next start");
    }
  }
}
