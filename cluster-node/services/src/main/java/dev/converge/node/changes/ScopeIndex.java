package dev.converge.node.changes;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.derived.DerivedFile;
import dev.converge.node.derived.LogPage;
import dev.converge.node.derived.ManagedFile;
import dev.converge.node.derived.Renewal;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.journal.Tables;
import dev.converge.replica.sql.ColumnTypes;
import dev.converge.replica.wire.LogRow;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * An SQLite file with the position of each entity's newest event in each log, sorted by key. For a
 * device that was offline for a long time, one range scan finds the changed entities of its scope,
 * even after their rows were compacted out of the journal.
 *
 * <p>The index follows the journal in batches, outside its commits. It can be deleted, at the price
 * of slower catching up. Not thread-safe; every method blocks.
 */
final class ScopeIndex implements ManagedFile.Open {
  private static final int BATCH = 5_000;
  private static final long BATCH_BYTES = 8 << 20;

  /** The journal's rows, as {@code ReplicaLog.log} gives them: without those compacted away. */
  interface Rows {
    List<LogRow> log(ReplicaId origin, long after, int maxRows, long maxBytes);
  }

  /** All events after {@code since}, up to {@code upTo}, are in the index. */
  private record Progress(VersionVector since, VersionVector upTo) {}

  private final Tables tables;
  private final Renewal renewal;
  private final Rows rows;
  private Progress progress;

  static DerivedFile file(Path directory) {
    return new DerivedFile(directory, "scope-index");
  }

  private static List<String> definitions(ColumnTypes types) {
    return List.of(
        "CREATE TABLE IF NOT EXISTS latest (origin TEXT NOT NULL, entity TEXT NOT NULL, lsn BIGINT NOT NULL, PRIMARY KEY (origin, entity))"
            + types.byKey(),
        "CREATE TABLE IF NOT EXISTS progress (replica TEXT PRIMARY KEY, since TEXT NOT NULL, up_to TEXT NOT NULL)");
  }

  /** Opens the index, or begins one at {@code held} if there is none that fits this journal. */
  ScopeIndex(Path directory, Renewal renewal, VersionVector held, Rows rows, JournalGroup group)
      throws SQLException {
    this.renewal = renewal;
    this.rows = rows;
    this.tables = Tables.open(file(directory).address(), ScopeIndex::definitions, group);
    try {
      this.progress = tables.write(connection -> resume(connection, held));
    } catch (SQLException | RuntimeException e) {
      tables.close();
      throw e;
    }
  }

  private Progress resume(Connection connection, VersionVector held) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      Progress stored = null;
      try (ResultSet row = statement.executeQuery("SELECT replica, since, up_to FROM progress")) {
        if (row.next() && renewal.accepts(row.getString(1))) {
          stored =
              new Progress(
                  renewal.cut(SessionToken.parse(row.getString(2)).positions()),
                  renewal.cut(SessionToken.parse(row.getString(3)).positions()));
        }
      }

      statement.execute("DELETE FROM progress");
      if (stored != null && held.covers(stored.upTo())) {
        renew(connection);
        return save(connection, stored);
      }
      statement.execute("DELETE FROM latest");
    }
    return save(connection, new Progress(held, held));
  }

  /** Keeps the other entries of removed rows, which also stand for earlier rows of their logs. */
  private void renew(Connection connection) throws SQLException {
    try (PreparedStatement delete =
        connection.prepareStatement("DELETE FROM latest WHERE origin = ? AND entity = ?")) {
      for (; renewal.isDue(); renewal.advance()) {
        for (String key : renewal.page().stream().filter(renewal::isGone).toList()) {
          for (ReplicaId origin : renewal.logs()) {
            delete.setString(1, name(origin));
            delete.setString(2, key);
            delete.executeUpdate();
          }
        }
      }
    }
  }

  private Progress save(Connection connection, Progress next) throws SQLException {
    try (PreparedStatement put =
        connection.prepareStatement("REPLACE INTO progress VALUES (?, ?, ?)")) {
      put.setString(1, renewal.owner());
      put.setString(2, SessionToken.of(next.since()).text());
      put.setString(3, SessionToken.of(next.upTo()).text());
      put.executeUpdate();
    }
    return next;
  }

  private static String name(ReplicaId replica) {
    return replica.name() + '~' + replica.incarnation();
  }

  /** Takes in one batch of each log; returns how many rows up to {@code held} are left. */
  long follow(VersionVector held) throws SQLException {
    for (Map.Entry<ReplicaId, Long> log : held.entries().entrySet()) {
      if (progress.upTo().get(log.getKey()) < log.getValue()) {
        follow(log.getKey(), log.getValue());
      }
    }
    return LogPositions.rowsBetween(progress.upTo(), held);
  }

  private void follow(ReplicaId origin, long held) throws SQLException {
    long after = progress.upTo().get(origin);
    LogPage page = LogPage.of(rows.log(origin, after, BATCH, BATCH_BYTES), after, held);
    VersionVector since =
        page.isComplete() ? progress.since() : progress.since().with(origin, page.compactedTo());
    Progress next = new Progress(since, progress.upTo().with(origin, page.last()));
    progress =
        tables.write(connection -> {
          try (PreparedStatement put =
              connection.prepareStatement("REPLACE INTO latest VALUES (?, ?, ?)")) {
            for (Map.Entry<String, Long> entity : page.latest().entrySet()) {
              put.setString(1, name(origin));
              put.setString(2, entity.getKey());
              put.setLong(3, entity.getValue());
              put.addBatch();
            }
            put.executeBatch();
          }
          return save(connection, next);
        });
  }

  /** Works like {@link RecentChanges#since}, for the rows followed so far. */
  Optional<KeyPage> since(VersionVector position, KeySelection want, String after, int limit)
      throws SQLException {
    if (!position.covers(progress.since())) {
      return Optional.empty();
    }
    return tables.read(connection -> {
      List<String> changed = new ArrayList<>();
      // UTF-8 never contains the byte FF, so prefix + FF sorts after all keys with that prefix.
      try (PreparedStatement range =
          connection.prepareStatement(
              "SELECT entity FROM latest WHERE origin = ?1 AND lsn > ?2 AND entity >= max(?3, ?5) AND entity <> ?3 AND entity <= ?5 || iif(?6, x'FF', '') ORDER BY entity LIMIT ?4")) {
        for (Map.Entry<ReplicaId, Long> log : progress.upTo().entries().entrySet()) {
          if (log.getValue() > position.get(log.getKey())) {
            range.setString(1, name(log.getKey()));
            range.setLong(2, position.get(log.getKey()));
            range.setString(3, after);
            range.setInt(4, limit);
            scan(range, want.keys(), false, changed);
            scan(range, want.prefixes(), true, changed);
          }
        }
      }
      return Optional.of(KeyPage.first(changed, after, limit));
    });
  }

  private static void scan(
      PreparedStatement range, Set<String> starts, boolean arePrefixes, List<String> found)
      throws SQLException {
    for (String start : starts) {
      range.setString(5, start);
      range.setBoolean(6, arePrefixes);
      try (ResultSet keys = range.executeQuery()) {
        while (keys.next()) {
          found.add(keys.getString(1));
        }
      }
    }
  }

  @Override
  public void close() {
    tables.close();
  }
}
