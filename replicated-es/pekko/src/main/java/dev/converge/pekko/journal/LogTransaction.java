package dev.converge.pekko.journal;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.pekko.journal.database.Rollback;
import dev.converge.pekko.journal.database.Timeline;
import dev.converge.pekko.journal.database.WriteAccess;
import dev.converge.pekko.journal.database.WriteLock;
import dev.converge.pekko.journal.row.PositionedRow;
import dev.converge.pekko.journal.row.ReplicaTable;
import dev.converge.pekko.journal.row.Row;
import dev.converge.pekko.wire.EventRecord;
import dev.converge.pekko.wire.LogRow;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * The transactions that write to a replica's database. The row of {@code log_head} is locked first
 * in each of them: who comes second waits, and then sees what the first has done, and whether the
 * database has another owner by now. Isolation is READ COMMITTED.
 *
 * <p>Used by one thread; every method blocks on the database.
 */
final class LogTransaction {
  private static final String LOCK =
      "SELECT \"owner\", \"commits\", \"next_position\", \"next_lsn\", \"promise\","
          + " \"indexed_to\""
          + " FROM \"log_head\" WHERE \"id\" = 1";
  private static final String SET_HEAD =
      "UPDATE \"log_head\" SET \"commits\" = ?, \"next_position\" = ?, \"next_lsn\" = ?,"
          + " \"promise\" = ? WHERE \"id\" = 1";

  static final String WENT_BACK =
      "the database has lost commits that it had acknowledged, for example after"
          + " a failover to a lagging standby; this node restarts and recovers what"
          + " its peers have";

  static final String SET_INDEXED = "UPDATE \"log_head\" SET \"indexed_to\" = ? WHERE \"id\" = 1";

  /**
   * SQLite's equivalents of the SQLSTATE classes below: too big, constraint violation, type
   * mismatch.
   */
  private static final Set<Integer> OF_ONE_ROW =
      Set.of(
          SQLiteErrorCode.SQLITE_TOOBIG.code,
          SQLiteErrorCode.SQLITE_CONSTRAINT.code,
          SQLiteErrorCode.SQLITE_MISMATCH.code);

  private final WriteAccess writing;
  private final ReplicaTable replicas;
  private final LogReader reader;
  private final EntityIndex index;
  private final LogInserts inserts;
  private final ErasedEntities erased;
  private long owner;

  /** The last head known to be committed. */
  private LogHead known;

  private long commits;

  /** True if a commit failed with an unknown outcome. */
  private boolean doubtful;

  private boolean takenOver;
  private boolean wentBack;

  /** See {@link ReplicaLog#timeline}. */
  private volatile @Nullable String timeline;

  /** Connections that were used before. A new one may lead to another server. */
  private final Set<Connection> connections = Collections.newSetFromMap(new WeakHashMap<>());

  /** True if the database may already contain runs that are not known to be written. */
  private boolean writesAgain = true;

  /** Rows that were committed without this object having known, and that nobody was told of yet. */
  private final List<LogRow> missed = new ArrayList<>();

  /**
   * The outcome of a transaction's jobs.
   *
   * @param head the head after the transaction
   * @param written rows of logs in this transaction, in order
   * @param missed rows of logs that were committed before, without this object having known
   * @param done to be run now, in order
   * @param refused the jobs that did not take part
   */
  record Outcome(
      LogHead head,
      List<LogRow> written,
      List<LogRow> missed,
      List<Runnable> done,
      Map<Job, RuntimeException> refused) {}

  private LogTransaction(
      WriteAccess writing,
      ReplicaTable replicas,
      LogReader reader,
      EntityIndex index,
      ErasedEntities erased,
      Claim claim) {
    this.writing = writing;
    this.replicas = replicas;
    this.reader = reader;
    this.index = index;
    this.erased = erased;
    this.inserts = new LogInserts(replicas, erased);
    this.owner = claim.owner();
    this.known = claim.head();
    this.commits = claim.commits();
    this.timeline = claim.timeline();
  }

  private record Claim(long owner, long commits, LogHead head, @Nullable String timeline) {}

  /**
   * Makes this process the owner of the database. Waits for a transaction of the owner before, who
   * is refused from then on. Owners have chance in their numbers: a database that has lost the last
   * one must not give it again.
   */
  static LogTransaction claim(
      WriteAccess writing,
      ReplicaTable replicas,
      ReplicaId self,
      LogReader reader,
      EntityIndex index,
      ErasedEntities erased)
      throws SQLException {
    String timeline = null;
    if (writing.turns().isAtServer()) {
      try (Connection connection = writing.source().getConnection()) {
        timeline = Timeline.of(connection);
      }
    }
    String found = timeline;
    Claim claim =
        writing.transaction(
            connection -> {
              if (LogInserts.run(
                      connection,
                      "UPDATE \"log_head\" SET \"owner\" = \"owner\" + ? WHERE \"id\" = 1",
                      ThreadLocalRandom.current().nextLong(1, 1L << 32))
                  != 1) {
                throw lostRow();
              }
              try (PreparedStatement query = connection.prepareStatement(LOCK);
                  ResultSet row = query.executeQuery()) {
                row.next();
                erased.read(connection);
                MarkSql.eraseLeft(connection);
                LogReader.behind(connection, row.getLong(6), index::add);
                return new Claim(
                    row.getLong(1), row.getLong(2), head(connection, row, self, replicas), found);
              }
            });
    return new LogTransaction(writing, replicas, reader, index, erased, claim);
  }

  private static SQLException lostRow() {
    return new SQLException("the row of table log_head is missing; restore the database");
  }

  private static LogHead head(
      Connection connection, ResultSet own, ReplicaId self, ReplicaTable replicas)
      throws SQLException {
    LogHead head =
        new LogHead(
            self,
            own.getLong(3),
            own.getLong(4),
            LogHead.start(self).others(),
            HybridTimestamp.ofPacked(own.getLong(5)));
    try (PreparedStatement query =
            connection.prepareStatement("SELECT \"origin\", \"next_lsn\" FROM \"log_held\"");
        ResultSet rows = query.executeQuery()) {
      while (rows.next()) {
        ReplicaId origin = replicas.replicaOf(rows.getInt(1));
        if (origin == null) {
          throw new SQLException("log_held refers to the unknown replica number " + rows.getInt(1));
        }
        head = head.holding(origin, rows.getLong(2) - 1);
      }
    }
    return head;
  }

  /** Returns the last head known to be committed. */
  LogHead known() {
    return known;
  }

  /**
   * Runs jobs as one transaction. A job that is refused takes no part; the others do.
   *
   * @throws SQLException if nothing was written, or, while {@link #isDoubtful}, if that is not
   *     known
   */
  Outcome commit(List<Job> jobs) throws SQLException {
    number(jobs);
    boolean forced = jobs.stream().anyMatch(Job::isForced);
    try (WriteLock.Turn turn = writing.turns().take();
        Connection connection = writing.source().getConnection()) {
      boolean isNew = connections.add(connection.unwrap(Connection.class));
      if (isNew && writing.turns().isAtServer()) {
        timeline = Timeline.of(connection);
      }
      turn.begin(connection, forced);
      try {
        return commit(connection, isNew, turn, jobs, forced);
      } catch (SQLException e) {
        Rollback.after(e, connection);
        throw e;
      } catch (RuntimeException e) {
        doubtful = true; // it may have come from anywhere
        Rollback.after(e, connection);
        throw e;
      }
    }
  }

  /** Numbers new replicas before the lock is taken, since that needs its own transaction. */
  private void number(List<Job> jobs) throws SQLException {
    LogRow last = null;
    for (Job job : jobs) {
      if (job instanceof Job.Store store) {
        for (LogRow row : store.rows()) {
          if (last == null || !row.origin().equals(last.origin())) {
            replicas.numberOf(writing, row.origin());
          }
          if (last == null || !row.after().equals(last.after())) {
            for (ReplicaId replica : row.after().entries().keySet()) {
              replicas.numberOf(writing, replica);
            }
          }
          last = row;
        }
      } else if (job instanceof Importing.Page page) {
        for (ReplicaId replica : page.named()) {
          replicas.numberOf(writing, replica);
        }
      } else if (job instanceof Write write) {
        for (Row row : write.rows()) {
          EventRecord event = row.event();
          if (event != null) {
            replicas.numberOf(writing, event.dot().replica());
          }
        }
      }
    }
  }

  private Outcome commit(
      Connection connection, boolean isNew, WriteLock.Turn turn, List<Job> jobs, boolean forced)
      throws SQLException {
    LogHead start = lock(connection, isNew);
    Map<Job, RuntimeException> refused = new LinkedHashMap<>();
    List<Runnable> done = new ArrayList<>();
    Batch batch = new Batch(start, erased);
    for (Job job : jobs) {
      try {
        if (takenOver) {
          throw takenOver();
        }
        if (wentBack && !(job instanceof Job.Put)) {
          throw new JournalException(WENT_BACK, null);
        }
        done.add(job.plan(batch));
      } catch (RuntimeException e) {
        refused.put(job, e);
      }
    }
    if (batch.isEmpty(start)) {
      connection.rollback();
    } else {
      batch.imported().forEach(row -> index.keys().add(row.key()));
      batch.snapshots().forEach(snapshot -> index.keys().addSnapshot(snapshot.persistenceId()));
      inserts.write(connection, start, batch);
      EntityIndex.Slice slice = wentBack ? null : index.next(batch.rows().size());
      if (slice != null) {
        write(connection, slice);
      }
      setHead(connection, batch.head());
      commitSurely(connection, turn, batch.head(), forced);
      if (slice != null) {
        index.written(slice);
        writesAgain &= slice.end() == null;
      }
    }
    list(batch);
    // After its rows are in the index: whoever overwrites them finds all.
    erased.written(batch.erasing());
    List<LogRow> written = new ArrayList<>(batch.rows().size());
    for (PositionedRow row : batch.rows()) {
      if (row.listed() != null) {
        written.add(row.listed());
      }
    }
    List<LogRow> untold = List.copyOf(missed);
    missed.clear();
    return new Outcome(known, written, untold, done, refused);
  }

  private void write(Connection connection, EntityIndex.Slice slice) throws SQLException {
    EntityRuns.write(connection, slice.runs(), writesAgain);
    Long end = slice.end();
    if (end != null) {
      LogInserts.run(connection, SET_INDEXED, end);
    }
  }

  /**
   * @param isNew whether the connection is, and may lead to another server
   */
  private LogHead lock(Connection connection, boolean isNew) throws SQLException {
    try (PreparedStatement query = connection.prepareStatement(writing.backend().locking(LOCK));
        ResultSet row = query.executeQuery()) {
      if (!row.next()) {
        throw lostRow();
      }
      takenOver = row.getLong(1) > owner;
      boolean isOlder = !takenOver && (row.getLong(1) < owner || row.getLong(2) < commits);
      if (isNew || doubtful || isOlder || row.getLong(2) != commits) {
        if (isNew && writing.turns().isAtServer()) {
          replicas.reload(connection);
        } else {
          replicas.refresh(connection);
        }
        erased.read(connection);
        index.runsChanged();
        LogHead now = head(connection, row, known.self(), replicas);
        if (isOlder) {
          wentBack = true;
          owner = row.getLong(1);
        } else {
          missed.addAll(reader.between(connection, known.held(), now.held()));
          LogReader.behind(connection, known.nextPosition() - 1, index::add);
          writesAgain = true;
        }
        commits = row.getLong(2);
        known = now;
        doubtful = false;
      }
      return known;
    }
  }

  private void setHead(Connection connection, LogHead head) throws SQLException {
    try (PreparedStatement update = connection.prepareStatement(SET_HEAD)) {
      update.setLong(1, commits + 1);
      update.setLong(2, head.nextPosition());
      update.setLong(3, head.nextLsn());
      update.setLong(4, head.promise().packed());
      update.executeUpdate();
    }
  }

  /** Commits; if the commit itself fails, only the database can tell whether it took place. */
  private void commitSurely(
      Connection connection, WriteLock.Turn turn, LogHead head, boolean forced)
      throws SQLException {
    try {
      turn.commit(connection, forced);
    } catch (SQLException e) {
      doubtful = true;
      if (!isCommitted(e)) {
        throw e;
      }
    }
    commits++;
    known = head;
  }

  /** Takes the lock, so that it waits for a commit that the server is still about. */
  private boolean isCommitted(SQLException why) {
    try (Connection connection = writing.source().getConnection();
        PreparedStatement query = connection.prepareStatement(writing.backend().locking(LOCK));
        ResultSet row = query.executeQuery()) {
      boolean committed = row.next() && row.getLong(1) == owner && row.getLong(2) == commits + 1;
      doubtful = false;
      return committed;
    } catch (SQLException e) {
      why.addSuppressed(e);
      return false;
    }
  }

  /** Keeps what is known of rows up to date, after the commit. */
  private void list(Batch batch) {
    if (!batch.imported().isEmpty()) {
      index.runsChanged();
    }
    for (PositionedRow row : batch.rows()) {
      if (row.plain() == null) {
        index.add(row.key(), row.position());
      }
    }
  }

  /** Returns whether the outcome of the last commit is unknown. The next commit resolves that. */
  boolean isDoubtful() {
    return doubtful;
  }

  /** Returns whether another process owns the database now. */
  boolean isTakenOver() {
    return takenOver;
  }

  static FencedException takenOver() {
    return new FencedException(
        "another process has opened this database, so this process can no longer"
            + " write to it; stop this process");
  }

  @Nullable String timeline() {
    return timeline;
  }

  /**
   * Returns whether the database lacked commits that it had confirmed. From then on nothing is
   * written but named values: log numbers and positions would be given again.
   */
  boolean hasGoneBack() {
    return wentBack;
  }

  /**
   * Returns whether an error may be the fault of a single row, so that it is worth to try the
   * others without it. The classes of SQLSTATE: data, integrity, limits; SQLite has codes of its
   * own.
   */
  static boolean mayBeOfOneRow(SQLException error) {
    for (@Nullable SQLException e = error; e != null; e = e.getNextException()) {
      if (e instanceof SQLiteException sqlite
          && OF_ONE_ROW.contains(sqlite.getErrorCode() & 0xFF)) {
        return true;
      }
      String state = e.getSQLState();
      if (state != null
          && (state.startsWith("22") || state.startsWith("23") || state.startsWith("54"))) {
        return true;
      }
    }
    return false;
  }
}
