package dev.converge.replica.journal;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.Lineage;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.journal.database.Rollback;
import dev.converge.replica.journal.database.Statements;
import dev.converge.replica.journal.database.Timeline;
import dev.converge.replica.journal.database.WriteAccess;
import dev.converge.replica.journal.database.WriteLock;
import dev.converge.replica.journal.history.MarkSql;
import dev.converge.replica.journal.index.EntityIndex;
import dev.converge.replica.journal.index.EntityPositions;
import dev.converge.replica.journal.index.EntityRuns;
import dev.converge.replica.journal.index.ErasedEntities;
import dev.converge.replica.journal.row.PositionedRow;
import dev.converge.replica.journal.row.ReplicaTable;
import dev.converge.replica.journal.row.Row;
import dev.converge.replica.journal.write.Batch;
import dev.converge.replica.journal.write.HeadRow;
import dev.converge.replica.journal.write.Importing;
import dev.converge.replica.journal.write.Job;
import dev.converge.replica.journal.write.LogHead;
import dev.converge.replica.journal.write.LogInserts;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.wire.LogRow;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * The transactions that write to a replica's database. Each first locks the row of {@code
 * log_head}, so a second transaction waits, and then sees the changes of the first and whether the
 * database has a new owner. Isolation is READ COMMITTED.
 *
 * <p>{@link #commit} runs a transaction for this journal alone. {@link SharedTransaction} runs the
 * same steps, {@link #plan} and {@link #committed}, for several.
 *
 * <p>Used by one thread, unless a method says otherwise; every method blocks on the database.
 */
final class LogTransaction {
  private static final Logger LOG = Loggers.of(LogTransaction.class);

  static final String WENT_BACK =
      "the database has lost commits that it had acknowledged, for example after"
          + " a failover to a lagging standby; this node restarts and recovers what"
          + " its peers have";

  /**
   * SQLite's equivalents of the SQLSTATE classes below: too big, constraint violation, type
   * mismatch.
   */
  private static final Set<Integer> OF_ONE_ROW =
      Set.of(
          SQLiteErrorCode.SQLITE_TOOBIG.code,
          SQLiteErrorCode.SQLITE_CONSTRAINT.code,
          SQLiteErrorCode.SQLITE_MISMATCH.code);

  private final JournalConnections database;
  private final WriteAccess writing;
  private final Ownership ownership;
  private final ReplicaTable replicas;
  private final LogReader reader;
  private final EntityIndex index;
  private final LogInserts inserts;
  private final SharedStatements statements;
  private final ErasedEntities erased;

  /** The last head known to be committed. */
  private LogHead known;

  private volatile long commits;

  /** True if a commit failed with an unknown outcome. */
  private boolean doubtful;

  /** The last commit count for which {@link #replicate} has succeeded. */
  private long replicated = -1;

  private volatile boolean lostCommits;
  private volatile boolean isSealed;

  /** Set by any thread. */
  volatile Lineage lineage = Lineage.NONE;

  /** See {@link ReplicaLog#timeline}. */
  private volatile @Nullable String timeline;

  /** Connections that were used before. A new one may lead to another server. */
  private final Set<Connection> connections = Collections.newSetFromMap(new WeakHashMap<>());

  /** True if the database may already contain runs that are not known to be written. */
  private boolean writesAgain = true;

  /** Rows from commits with an unknown outcome that listeners have not been notified of yet. */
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

  /**
   * The changes that a transaction makes to one journal.
   *
   * @param number the journal's commit count afterwards
   * @param start the head before the transaction
   * @param isChange false if there is nothing to write
   * @param slice the runs of the entity index to write
   */
  record Plan(
      LogTransaction log,
      long number,
      LogHead start,
      Batch batch,
      boolean isChange,
      EntityIndex.@Nullable Slice slice,
      List<Runnable> done,
      Map<Job, RuntimeException> refused) {}

  private LogTransaction(
      JournalConnections database,
      ReplicaTable replicas,
      LogReader reader,
      EntityIndex index,
      ErasedEntities erased,
      Claim claim) {
    this.database = database;
    this.writing = database.committing();
    this.ownership = database.ownership();
    this.replicas = replicas;
    this.reader = reader;
    this.index = index;
    this.erased = erased;
    this.inserts = new LogInserts(replicas, erased);
    this.statements = new SharedStatements(database.tables(), replicas);
    this.known = claim.head();
    this.commits = claim.commits();
    this.timeline = claim.timeline();
  }

  private record Claim(long commits, LogHead head, @Nullable String timeline) {}

  /**
   * Makes this process the owner of the database, and reads the state that commits start from.
   *
   * @throws FencedException see {@link Ownership#claim}
   */
  static LogTransaction claim(
      JournalConnections database,
      ReplicaTable replicas,
      ReplicaId self,
      LogReader reader,
      EntityIndex index,
      ErasedEntities erased)
      throws SQLException {
    WriteAccess writing = database.writing();
    String timeline = null;
    if (writing.turns().isAtServer()) {
      try (Connection connection = writing.source().getConnection()) {
        timeline = Timeline.orStart(connection);
      }
    }
    String found = timeline;
    Claim claim =
        new WriteAccess(writing.turns(), writing.source(), database.ownership()::claim)
            .transaction(connection -> {
              HeadRow row = HeadRow.read(connection, HeadRow.SELECT);
              erased.read(connection);
              MarkSql.eraseLeft(connection);
              EntityPositions.behind(connection, row.indexedTo(), index::add);
              return new Claim(row.commits(), row.complete(connection, self, replicas), found);
            });
    return new LogTransaction(database, replicas, reader, index, erased, claim);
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
    WriteLock turns = writing.turns();
    try (WriteLock.Turn turn = database.isPartition() ? turns.takeBriefly() : turns.take();
        Connection connection = writing.source().getConnection()) {
      Connection driver = connection.unwrap(Connection.class);
      if (isNew(driver) && turns.isAtServer()) {
        timeline = Timeline.orStart(connection);
      }
      turn.begin(connection, forced);
      try {
        checking();
        HeadRow head = lock(connection);
        while (replicate(connection, head)) {
          head = lock(connection);
        }
        Plan plan = plan(connection, driver, head, jobs);
        if (plan.isChange()) {
          write(connection, plan);
          commitSurely(connection, turn, forced);
        } else {
          connection.rollback();
        }
        return committed(plan);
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
  void number(List<Job> jobs) throws SQLException {
    try {
      numberAll(jobs);
    } catch (JournalException e) {
      // The owner has changed. The transaction finds that too, and refuses the jobs.
      LOG.debug("cannot number a replica", e);
    }
  }

  private void numberAll(List<Job> jobs) throws SQLException {
    LogRow last = null;
    for (Job job : jobs) {
      switch (job) {
        case Job.Store store -> {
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
        }
        case Importing.Page page -> {
          for (ReplicaId replica : page.named()) {
            replicas.numberOf(writing, replica);
          }
        }
        case BatchWrite batch -> replicas.numberOf(writing, batch.origin());
        case Write write -> {
          for (Row row : write.rows()) {
            EventRecord event = row.event();
            if (event != null) {
              replicas.numberOf(writing, event.dot().replica());
            }
          }
        }
        default -> {}
      }
    }
  }

  /** Returns whether this journal has not used a connection, which may lead to another server. */
  boolean isNew(Connection driver) {
    return !connections.contains(driver);
  }

  /** Records the timeline of the connection that the next transaction uses. */
  void useTimeline(@Nullable String found) {
    timeline = found;
  }

  /** Returns a view of a shared connection that reaches this journal's tables. */
  Connection inSchema(Connection connection) {
    return database.tables().on(connection);
  }

  SharedStatements statements() {
    return statements;
  }

  /** See {@link Ownership#checking}. */
  void checking() {
    ownership.checking();
  }

  private HeadRow lock(Connection connection) throws SQLException {
    return HeadRow.read(connection, writing.backend().locking(HeadRow.SELECT));
  }

  /**
   * Waits until the synchronous standbys have a commit of unknown outcome that the locked head
   * shows. If its own wait was ended, it is visible without them, and must not be announced yet.
   * Committing the lock waits for all that precedes it.
   *
   * @return whether it has ended the transaction
   */
  boolean replicate(Connection connection, HeadRow head) throws SQLException {
    boolean isUnconfirmed =
        doubtful
            && writing.turns().isAtServer()
            && head.owner() == ownership.owner()
            && head.commits() > commits
            && head.commits() != replicated;
    if (isUnconfirmed) {
      connection.commit();
      replicated = head.commits();
    }
    return isUnconfirmed;
  }

  /** See {@link ReplicaLog#seal}. Thread-safe. */
  void seal(boolean yes) {
    isSealed = yes;
  }

  private static boolean appendsLocalRows(Job job) {
    return job instanceof Job.Append
        || job instanceof BatchWrite
        || (job instanceof Write write
            && write.rows().stream().anyMatch(row -> row.event() != null));
  }

  /**
   * Decides what the jobs write. A plan that is not committed leaves no trace.
   *
   * @param driver the driver's connection behind {@code connection}
   * @param row the head, which the transaction has locked
   */
  Plan plan(Connection connection, Connection driver, HeadRow row, List<Job> jobs)
      throws SQLException {
    // A transaction can outlast its journal. The tables may be those of a new incarnation by now,
    // whose owner number is not comparable.
    boolean isClosed = database.isClosed();
    if (!isClosed) {
      catchUp(connection, driver, row);
    }
    Map<Job, RuntimeException> refused = new LinkedHashMap<>();
    List<Runnable> done = new ArrayList<>();
    Batch batch = new Batch(known, erased, lineage);
    for (Job job : jobs) {
      try {
        if (isClosed) {
          throw new JournalException("the journal is closed", null);
        }
        if (ownership.isLost()) {
          throw Ownership.takenOver();
        }
        if (lostCommits && !(job instanceof Job.Put)) {
          throw new JournalException(WENT_BACK, null);
        }
        if (isSealed && appendsLocalRows(job)) {
          throw new FencedException(
              "this node is stopping, or returning after a suspension; retry the command");
        }
        done.add(job.plan(batch));
      } catch (RuntimeException e) {
        refused.put(job, e);
      }
    }
    boolean isChange = !batch.isEmpty(known);
    batch.imported().forEach(imported -> index.keys().add(imported.key()));
    batch.snapshots().forEach(snapshot -> index.keys().addSnapshot(snapshot.persistenceId()));
    EntityIndex.Slice slice = isChange && !lostCommits ? index.next(batch.rows().size()) : null;
    return new Plan(this, commits + 1, known, batch, isChange, slice, done, refused);
  }

  /** Checks the owner, and reads the journal's state again if it may differ from the known one. */
  private void catchUp(Connection connection, Connection driver, HeadRow row) throws SQLException {
    boolean isNew = isNew(driver);
    boolean isOlder = row.isBefore(ownership.owner(), commits);
    if (isNew || doubtful || isOlder || row.commits() != commits) {
      if (isNew && writing.turns().isAtServer()) {
        replicas.reload(connection);
      } else {
        replicas.refresh(connection);
      }
      erased.read(connection);
      index.runsChanged();
      LogHead now = row.complete(connection, known.self(), replicas);
      if (isOlder) {
        lostCommits = true;
      } else {
        List<LogRow> rows = reader.between(connection, known.held(), now.held());
        EntityPositions.behind(connection, known.nextPosition() - 1, index::add);
        missed.addAll(rows);
        writesAgain = true;
      }
      commits = row.commits();
      replicated = -1;
      known = now;
      doubtful = false;
      connections.add(driver);
    }
    ownership.checked(row.owner());
  }

  private void write(Connection connection, Plan plan) throws SQLException {
    inserts.write(connection, plan.start(), plan.batch());
    writeSlice(connection, plan.slice());
    Statements.update(
        connection, HeadRow.UPDATE, HeadRow.values(plan.number(), plan.batch().head()));
  }

  /** Writes what {@link SharedStatements#write} leaves; in most transactions, nothing. */
  void writeRest(Connection connection, Plan plan) throws SQLException {
    inserts.writeBesideLogs(connection, plan.batch());
    writeSlice(connection, plan.slice());
  }

  private void writeSlice(Connection connection, EntityIndex.@Nullable Slice slice)
      throws SQLException {
    if (slice != null) {
      EntityRuns.write(connection, slice.runs(), writesAgain);
      Long end = slice.end();
      if (end != null) {
        Statements.update(connection, HeadRow.SET_INDEXED, end);
      }
    }
  }

  /** Commits; if the commit itself fails, only the database can tell whether it took place. */
  private void commitSurely(Connection connection, WriteLock.Turn turn, boolean forced)
      throws SQLException {
    try {
      turn.commit(connection, forced);
    } catch (SQLException e) {
      doubt();
      if (!isCommitted(e)) {
        throw e;
      }
    }
  }

  /** Records that a commit has failed with an unknown outcome. */
  void doubt() {
    doubtful = true;
  }

  /**
   * Takes the lock, so that it waits for a commit that is still in flight on the server. The lock
   * is itself a commit, which waits for the synchronous standbys.
   */
  boolean isCommitted(SQLException why) {
    try (Connection connection = writing.source().getConnection()) {
      HeadRow row = lock(connection);
      boolean isOwner = row.owner() == ownership.owner();
      doubtful = !isOwner; // the commit count of another owner proves nothing
      return isOwner && row.commits() == commits + 1;
    } catch (SQLException e) {
      why.addSuppressed(e);
      return false;
    }
  }

  /** Applies a plan to the state in memory, after its transaction. */
  Outcome committed(Plan plan) {
    Batch batch = plan.batch();
    if (plan.isChange()) {
      commits = plan.number();
      known = batch.head();
      doubtful = false;
    }
    EntityIndex.Slice slice = plan.slice();
    if (slice != null) {
      index.written(slice);
      writesAgain &= slice.end() == null;
    }
    list(batch);
    // After its rows are in the index: the eraser then finds all of them.
    erased.written(batch.erasing());
    List<LogRow> written = new ArrayList<>(batch.rows().size());
    for (PositionedRow row : batch.rows()) {
      if (row.listed() != null) {
        written.add(row.listed());
      }
    }
    List<LogRow> unannounced = List.copyOf(missed);
    missed.clear();
    return new Outcome(known, written, unannounced, plan.done(), plan.refused());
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

  @Nullable String timeline() {
    return timeline;
  }

  /**
   * Returns whether the database has lost acknowledged commits. From then on, only named values are
   * written, because LSNs and positions would be reused.
   */
  boolean hasLostCommits() {
    return lostCommits;
  }

  /**
   * Checks that the database has all acknowledged commits. A reader may reach a lagging standby
   * before the committer does, and behind a pooler even on an old connection. For any thread.
   *
   * @throws JournalException if commits are missing
   */
  void requireAllCommits() throws SQLException {
    long owner = ownership.owner();
    long acknowledged = commits;
    try (Connection connection = database.pool().getConnection()) {
      // The flag is read last, because the committer sets it before it adopts the older numbers.
      if (HeadRow.read(connection, HeadRow.SELECT).isBefore(owner, acknowledged) || lostCommits) {
        throw new JournalException(WENT_BACK, null);
      }
    }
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
