package dev.converge.replica.journal;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.frontier.Retention;
import dev.converge.entity.internal.types.Keys;
import dev.converge.replica.journal.database.Statements;
import dev.converge.replica.journal.database.WriteAccess;
import dev.converge.replica.journal.history.CompactionReport;
import dev.converge.replica.journal.history.JournalArchive;
import dev.converge.replica.journal.history.SnapshotRule;
import dev.converge.replica.journal.history.StoredSnapshot;
import dev.converge.replica.journal.index.EntityIndex;
import dev.converge.replica.journal.index.EntityRuns;
import dev.converge.replica.journal.row.ReplicaTable;
import dev.converge.replica.journal.row.RowKind;
import dev.converge.replica.journal.row.Snapshot;
import dev.converge.replica.journal.write.Job;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.wire.ConvergeSerializer;
import dev.converge.replica.wire.LogRow;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Removes the rows that no replica needs any more from the journal, entity by entity, in small
 * transactions alongside the committer. Thread-safe; blocks.
 */
final class Compactor {
  private static final Logger LOG = Loggers.of(Compactor.class);
  private static final int CHUNK = 500;

  /** From so many rows on, reading an entity's snapshots is cheaper than reading its keys. */
  private static final int LONG_HISTORY = 100;

  private final DataSource source;
  private final WriteAccess writing;
  private final ReplicaTable replicas;
  private final LogReader reader;
  private final Snapshots snapshots;
  private final CommitQueue commits;
  private final EntityIndex index;

  Compactor(
      DataSource source,
      WriteAccess writing,
      ReplicaTable replicas,
      LogReader reader,
      Snapshots snapshots,
      CommitQueue commits,
      EntityIndex index) {
    this.source = source;
    this.writing = writing;
    this.replicas = replicas;
    this.reader = reader;
    this.snapshots = snapshots;
    this.commits = commits;
    this.index = index;
  }

  /** A row's position, without its contents. */
  record Key(long position, ReplicaId origin, int number, long lsn, HybridTimestamp time) {
    boolean mayLeave(Retention retention) {
      return retention.mayLeaveJournal(origin, lsn, time, true);
    }
  }

  /** See {@link JournalDatabase#compact}. */
  synchronized CompactionReport compact(
      Retention retention,
      SnapshotRule rule,
      @Nullable JournalArchive archive,
      String afterId,
      int maxEntities)
      throws SQLException {
    List<String> ids = withSnapshot(afterId, maxEntities);
    int compacted = 0;
    long rows = 0;
    int withoutBase = 0;
    int damaged = 0;
    for (String id : ids) {
      if (rule.hasLifetime(id)) {
        // IdleCompaction finds those of this type, nearly all of which have a snapshot and no rows.
        String behindType = Keys.typeOf(id) + '}';
        return new CompactionReport(
            ids.indexOf(id), compacted, rows, withoutBase, damaged, Optional.of(behindType));
      }
      try {
        long gone = compact(id, rule.retentionOf(id, retention), rule, archive);
        rows += Math.max(0, gone);
        compacted += gone > 0 ? 1 : 0;
        withoutBase += gone < 0 ? 1 : 0;
      } catch (DamagedRowException e) {
        LOG.warn("skipping compaction: {}", e.getMessage());
        damaged++;
      }
    }
    return new CompactionReport(
        ids.size(),
        compacted,
        rows,
        withoutBase,
        damaged,
        ids.size() < maxEntities ? Optional.empty() : Optional.of(ids.getLast()));
  }

  /** See {@link JournalDatabase#replaceCheckpoints}. */
  synchronized void replaceSnapshots(String id, Supplier<Optional<Snapshot>> replacement) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    index.keys().addSnapshot(id);
    commits.submit(new Job.Replace(id, replacement.get(), done));
    try {
      done.join();
    } catch (CompletionException e) {
      throw new JournalException(
          "cannot replace the snapshots of " + id + ": " + e.getCause(), e.getCause());
    }
  }

  private List<String> withSnapshot(String afterId, int limit) throws SQLException {
    try (Connection connection = source.getConnection();
        PreparedStatement query =
            connection.prepareStatement(
                "SELECT DISTINCT \"persistence_id\" FROM \"snapshot\" WHERE \"persistence_id\" > ?"
                    + " AND \"snapshot_ser_id\" = ? AND \"snapshot_ser_manifest\" = ?"
                    + " ORDER BY \"persistence_id\" LIMIT ?")) {
      query.setString(1, afterId);
      query.setInt(2, ConvergeSerializer.IDENTIFIER);
      query.setString(3, Snapshot.ENTITY_MANIFEST);
      query.setInt(4, limit);
      try (ResultSet found = query.executeQuery()) {
        List<String> ids = new ArrayList<>();
        while (found.next()) {
          ids.add(found.getString(1));
        }
        return ids;
      }
    }
  }

  /**
   * Compacts one entity and returns the number of rows removed; -1 if some could go but no snapshot
   * can replace them.
   */
  long compact(String id, Retention retention, SnapshotRule rule, @Nullable JournalArchive archive)
      throws SQLException {
    // Every snapshot covers the first event, so none can be a base while that is retained.
    if (events(reader.keys(id, 1, Long.MAX_VALUE, 1)).stream()
        .anyMatch(key -> key.time().compareTo(retention.keepFrom()) >= 0)) {
      return 0;
    }
    List<Long> positions = snapshots.positions(id);
    LongSummaryStatistics free = new LongSummaryStatistics();
    PageAction survey =
        page ->
            page.stream()
                .filter(key -> key.mayLeave(retention))
                .mapToLong(Key::position)
                .forEach(free);
    long newest = positions.isEmpty() ? 0 : positions.get(0);
    List<StoredRow> first = reader.keys(id, 1, newest, Long.MAX_VALUE);
    survey.accept(events(first));
    // Of a long history, every round would otherwise read all rows of the retention period.
    List<StoredSnapshot> candidates =
        first.size() < LONG_HISTORY ? null : candidates(id, 0, retention, rule);
    if (candidates != null) {
      newest = candidates.isEmpty() ? 0 : candidates.get(0).position();
    }
    if (!first.isEmpty()) {
      forEachPage(id, first.getLast().position() + 1, newest, survey);
    }
    if (free.getCount() == 0) {
      return 0;
    }
    if (candidates == null) {
      candidates = candidates(id, free.getMin(), retention, rule);
    }
    long base = base(id, candidates, free, rule);
    if (base < 0 || !isPinned(id, base)) {
      return -1;
    }
    long[] removed = {0};
    forEachPage(
        id,
        1,
        Math.min(base, free.getMax()),
        page -> {
          List<Key> leaving = page.stream().filter(key -> key.mayLeave(retention)).toList();
          if (leaving.isEmpty()) {
            return;
          }
          if (archive != null) {
            archive(id, leaving, archive);
          }
          delete(Map.of(id, leaving));
          removed[0] += leaving.size();
        });
    return removed[0];
  }

  /**
   * Returns the position of the oldest usable snapshot that covers all removable rows, or else of
   * the newest usable one; -1 if there is none. An older snapshot lets a backup be restored to an
   * earlier time.
   *
   * @param free the positions of the removable rows
   */
  private static long base(
      String id, List<StoredSnapshot> candidates, LongSummaryStatistics free, SnapshotRule rule) {
    long base = -1;
    for (StoredSnapshot snapshot : candidates) {
      // The rule may read the whole entity, so it is asked only where rows would leave.
      if (snapshot.position() < (base < 0 ? free.getMin() : free.getMax())) {
        break;
      }
      if (rule.mayStartFrom(id, snapshot)) {
        base = snapshot.position();
      }
    }
    return base;
  }

  /**
   * Deletes the snapshots before this one, which are useless without the rows. It is then the
   * oldest, which is always kept. This runs on the commit thread, because a concurrently stored
   * snapshot could otherwise displace it.
   */
  private boolean isPinned(String id, long base) throws SQLException {
    CompletableFuture<Void> done = new CompletableFuture<>();
    commits.submit(new Job.Prune(id, base, done));
    try {
      done.join();
    } catch (CompletionException e) {
      throw new JournalException("cannot compact " + id + ": " + e.getCause(), e.getCause());
    }
    List<Long> left = snapshots.positions(id);
    return !left.isEmpty() && left.getLast() == base;
  }

  private interface PageAction {
    void accept(List<Key> page) throws SQLException;
  }

  /** Returns the snapshots from a position on that may replace rows, newest first. */
  private List<StoredSnapshot> candidates(
      String id, long from, Retention retention, SnapshotRule rule) throws SQLException {
    return snapshots.readable(id).stream()
        .filter(one -> one.position() >= from && rule.isCandidate(id, one, retention))
        .toList();
  }

  /** Visits an entity's events between two positions. All together may not fit in the heap. */
  private void forEachPage(String id, long from, long to, PageAction action) throws SQLException {
    for (long next = from; next <= to; ) {
      List<StoredRow> rows = reader.keys(id, next, to, Long.MAX_VALUE);
      if (rows.isEmpty()) {
        return;
      }
      action.accept(events(rows));
      next = rows.getLast().position() + 1;
    }
  }

  static List<Key> events(List<StoredRow> rows) {
    List<Key> events = new ArrayList<>(rows.size());
    for (StoredRow row : rows) {
      ReplicaId origin = row.origin();
      if (origin != null && row.kind() == RowKind.EVENT.code()) {
        HybridTimestamp time = HybridTimestamp.ofPacked(row.time());
        events.add(new Key(row.position(), origin, row.originNumber(), row.lsn(), time));
      }
    }
    return events;
  }

  void archive(String id, List<Key> keys, JournalArchive archive) throws SQLException {
    List<LogRow> rows = new ArrayList<>(keys.size());
    read(id, keys, rows::add);
    archive.append(rows);
  }

  /** Reads the rows of ascending keys; an error if one of them is damaged. */
  private void read(String id, List<Key> keys, Consumer<LogRow> consumer) throws SQLException {
    int at = 0;
    while (at < keys.size()) {
      long from = keys.get(at).position() - 1;
      List<LogRow> page = reader.entityRows(id, from, CHUNK);
      if (page.isEmpty() || page.get(0).position() != keys.get(at).position()) {
        throw new SQLException("row " + keys.get(at).position() + " of " + id + " not found");
      }
      for (LogRow row : page) {
        if (at < keys.size() && row.position() == keys.get(at).position()) {
          consumer.accept(row);
          at++;
        }
      }
    }
  }

  /** Removes rows of entities in one transaction. */
  void delete(Map<String, List<Key>> rows) throws SQLException {
    Map<String, Set<Long>> positions = new TreeMap<>();
    rows.forEach((id, keys) ->
        positions.put(id, keys.stream().map(Key::position).collect(Collectors.toSet())));
    writing.transaction(connection -> {
      for (Map.Entry<String, Set<Long>> entity : positions.entrySet()) {
        EntityRuns.remove(connection, entity.getKey(), entity.getValue());
      }
      return delete(connection, rows.values().stream().flatMap(List::stream).toList());
    });
    positions.forEach(index::remove);
  }

  private static int delete(Connection connection, List<Key> rows) throws SQLException {
    Map<Integer, Long> holes = new TreeMap<>();
    try (PreparedStatement delete =
        connection.prepareStatement("DELETE FROM \"event_log\" WHERE \"position\" = ?")) {
      for (Key row : rows) {
        delete.setLong(1, row.position());
        delete.addBatch();
        holes.merge(row.number(), row.lsn() + 1, Math::max);
      }
      delete.executeBatch();
    }
    for (Map.Entry<Integer, Long> hole : holes.entrySet()) {
      fullFrom(connection, hole.getKey(), hole.getValue());
    }
    return rows.size();
  }

  private static void fullFrom(Connection connection, int origin, long lsn) throws SQLException {
    String update =
        "UPDATE \"log_compacted\" SET \"full_from\" = CASE WHEN \"full_from\" < ? THEN ?"
            + " ELSE \"full_from\" END WHERE \"origin\" = ?";
    if (Statements.update(connection, update, lsn, lsn, origin) == 0) {
      Statements.update(
          connection,
          "INSERT INTO \"log_compacted\" (\"full_from\", \"origin\") VALUES (?, ?)",
          lsn,
          origin);
    }
  }

  /** See {@link JournalDatabase#firstFullLsn}. */
  long firstFullLsn(ReplicaId origin) throws SQLException {
    Integer number = replicas.all().get(origin);
    if (number == null) {
      return 1;
    }
    try (Connection connection = source.getConnection();
        PreparedStatement query =
            connection.prepareStatement(
                "SELECT \"full_from\" FROM \"log_compacted\" WHERE \"origin\" = ?")) {
      query.setInt(1, number);
      try (ResultSet rows = query.executeQuery()) {
        return rows.next() ? rows.getLong(1) : 1;
      }
    }
  }
}
