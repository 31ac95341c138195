package dev.converge.replica.journal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.Promise;
import dev.converge.engine.internal.frontier.Retention;
import dev.converge.engine.internal.membership.Lineage;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.journal.database.Backend;
import dev.converge.replica.journal.database.FileScrubber;
import dev.converge.replica.journal.database.SpaceReclaimer;
import dev.converge.replica.journal.database.UpkeepThreads;
import dev.converge.replica.journal.database.WriteAccess;
import dev.converge.replica.journal.history.CompactionReport;
import dev.converge.replica.journal.history.ExportedPage;
import dev.converge.replica.journal.history.HistoryMark;
import dev.converge.replica.journal.history.JournalArchive;
import dev.converge.replica.journal.history.LogTimes;
import dev.converge.replica.journal.history.ResultRow;
import dev.converge.replica.journal.history.ResultSql;
import dev.converge.replica.journal.history.SnapshotRule;
import dev.converge.replica.journal.history.StoredSnapshot;
import dev.converge.replica.journal.history.TimeSpan;
import dev.converge.replica.journal.index.EntityIndex;
import dev.converge.replica.journal.index.ErasedEntities;
import dev.converge.replica.journal.index.RecentRuns;
import dev.converge.replica.journal.row.EntryColumns;
import dev.converge.replica.journal.row.ExportCodec;
import dev.converge.replica.journal.row.ReplicaTable;
import dev.converge.replica.journal.row.Snapshot;
import dev.converge.replica.journal.write.HandOver;
import dev.converge.replica.journal.write.Job;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.memory.MemoryBudget;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A replica's journal: the single entry point to its reader, commit queue, snapshots and
 * maintenance. Its threads, and its connections to a server, belong to a {@link JournalGroup}.
 *
 * <p>A commit to a file reaches the operating system before it returns, so acknowledged writes
 * survive a crash of the process. Events are flushed to disk only if {@link
 * DatabaseAddress#flushed} is set; otherwise a power loss can remove the last ones. Watermarks,
 * membership records and named values are always flushed.
 *
 * <p>Thread-safe. Every method may block on the database.
 */
public final class JournalDatabase implements ReplicaLog, AutoCloseable {
  private static final Logger LOG = Loggers.of(JournalDatabase.class);

  private final LongSupplier wallMillis;
  private final JournalGroup group;
  private final boolean ownsGroup;
  private final JournalConnections connections;
  private final ReplicaId self;
  private final ReplicaTable replicas;
  private final LogReader reader;
  private final LogTimes times;
  private final MessageRows messages;
  private final Snapshots snapshots;
  private final CommitQueue commits;
  private volatile @Nullable MissingData missingData;
  private volatile @Nullable TableCommits tableCommits;
  private final JournalTransfer transfer;
  private final CompletableFuture<Throwable> ended;
  private final ErasedEntities erased = new ErasedEntities();
  private final EntityIndex index;
  private final FileScrubber scrubber;
  private final Eraser eraser;
  private final RowRepair repair;
  private final Compactor compactor;
  private final IdleCompaction idle;
  private final SpaceReclaimer space;

  private JournalDatabase(
      JournalGroup group,
      boolean ownsGroup,
      JournalConnections connections,
      ReplicaId self,
      ReplicaTable replicas)
      throws SQLException {
    Backend backend = connections.backend();
    DataSource pool = connections.pool();
    WriteAccess writing = connections.writing();
    UpkeepThreads threads = group.threads();
    this.group = group;
    this.wallMillis = group.wallMillis();
    this.ownsGroup = ownsGroup;
    this.connections = connections;
    this.ended = connections.ownership().ended();
    this.self = self;
    this.replicas = replicas;
    this.index = new EntityIndex(group.partitions());
    this.reader =
        new LogReader(backend, pool, replicas, index, erased, new RecentRuns(group.partitions()));
    this.times = new LogTimes(backend, pool, replicas);
    this.messages = new MessageRows(pool, writing);
    this.snapshots = new Snapshots(pool, writing);
    LogTransaction sql = LogTransaction.claim(connections, replicas, self, reader, index, erased);
    this.commits = connections.committers().attach(sql, connections);
    this.transfer =
        new JournalTransfer(
            connections,
            new LogExport(reader, snapshots, replicas),
            commits,
            replicas,
            index,
            erased);
    this.repair = new RowRepair(writing, replicas, reader);
    this.scrubber = new FileScrubber(writing, threads.scrubbing(ended));
    this.eraser = new Eraser(writing, reader, erased, scrubber, threads.erasing(ended));
    this.compactor = new Compactor(pool, writing, replicas, reader, snapshots, commits, index);
    this.idle =
        new IdleCompaction(
            compactor, reader, snapshots, commits, index, transfer::isExporting, wallMillis);
    this.space = SpaceReclaimer.start(writing, threads.space(ended));
    index.keys().read(pool, threads.loading(ended));
  }

  /**
   * Opens the SQLite database in {@code folder}, or creates it and migrates an H2 database there.
   *
   * @param name the replica's configured name
   * @param newIncarnation called only for a database without an identity; must never return the
   *     same number twice, and later numbers should be larger
   * @throws JournalException if the database cannot be opened, has a newer version, or belongs to
   *     another name
   */
  public static JournalDatabase open(Path folder, String name, LongSupplier newIncarnation) {
    return open(
        new DatabaseFile(folder, "journal").address(false),
        "the database in " + folder,
        name,
        newIncarnation);
  }

  /**
   * Opens a database with a group of its own, and creates the tables if they are not there.
   *
   * @param what names the database in errors
   * @throws JournalException as above
   */
  public static JournalDatabase open(
      DatabaseAddress address, String what, String name, LongSupplier newIncarnation) {
    JournalGroup own = new JournalGroup(PartitionLayout.SINGLE);
    try {
      return open(address, what, name, newIncarnation, own, true);
    } catch (RuntimeException e) {
      own.close();
      throw e;
    }
  }

  /**
   * Opens a database in a group, which stays open when the database is closed.
   *
   * @throws FencedException if another process has opened the database since this group did
   * @throws JournalException as above
   */
  public static JournalDatabase open(
      DatabaseAddress address,
      String what,
      String name,
      LongSupplier newIncarnation,
      JournalGroup group) {
    return open(address, what, name, newIncarnation, group, false);
  }

  private static JournalDatabase open(
      DatabaseAddress address,
      String what,
      String name,
      LongSupplier newIncarnation,
      JournalGroup group,
      boolean ownsGroup) {
    return JournalConnections.open(
        address,
        group,
        what,
        name,
        newIncarnation,
        (opened, id, table) -> new JournalDatabase(group, ownsGroup, opened, id, table));
  }

  /** Returns the group, which other databases of the same partition may share. */
  public JournalGroup group() {
    return group;
  }

  /**
   * Sets the node's budget, of which this journal's caches get the share of one partition; the
   * default is that of the heap.
   */
  public void useBudget(MemoryBudget budget) {
    index.keys().useBudget(budget);
  }

  /** Returns this replica's id, which lives as long as the database. */
  @Override
  public void seal(boolean isSealed) {
    commits.sql().seal(isSealed);
  }

  @Override
  public Lineage lineage() {
    return commits.sql().lineage;
  }

  @Override
  public void setLineage(Lineage lineage) {
    commits.sql().lineage = lineage;
  }

  @Override
  public long wallMillis() {
    return wallMillis.getAsLong();
  }

  @Override
  public ReplicaId self() {
    return self;
  }

  /** Returns all replica ids that this database knows, including its own. */
  public TreeSet<ReplicaId> knownReplicas() {
    return new TreeSet<>(replicas.all().keySet());
  }

  /**
   * Gives the database to a new incarnation, atomically, and closes it. Nothing else may use it.
   *
   * @param states named values to store
   * @param renamed {old name → new name} of named values
   * @throws JournalException if the database rejects the change
   */
  public void handOver(
      ReplicaId successor, Map<String, byte[]> states, Map<String, String> renamed) {
    handOver(successor, states, renamed, _ -> 0);
  }

  /** Works like the other overload, and begins the transaction with further statements. */
  void handOver(
      ReplicaId successor,
      Map<String, byte[]> states,
      Map<String, String> renamed,
      WriteAccess.Work<?> first) {
    commits.finish();
    commits.close();
    try {
      WriteAccess writing = connections.writing();
      int next = replicas.numberOf(writing, successor);
      writing.transaction(connection -> {
        first.run(connection);
        return HandOver.run(connection, replicas.numberOf(self), next, states, renamed);
      });
    } catch (SQLException e) {
      throw new JournalException(
          "cannot continue " + self + " as " + successor + ": " + e.getMessage(), e);
    }
    close();
  }

  /**
   * Lets this process open this file at the address of {@code other}, to which it will be moved.
   */
  public void prepareToReplace(JournalDatabase other) {
    if (connections.backend().isFile()) {
      long owner = Math.max(connections.ownership().owner(), other.connections.ownership().owner());
      group.claims().claimed(other.connections.address(), owner);
    }
  }

  /** Remembers another replica's id. */
  public void addKnownReplica(ReplicaId id) {
    read("the replicas", () -> replicas.numberOf(connections.writing(), id));
  }

  @Override
  public @Nullable String timeline() {
    return commits.timeline();
  }

  /** Registers the commit count of the tables beside this journal. Internal. */
  public void countTableCommits(LongSupplier count) {
    tableCommits = new TableCommits(count.getAsLong(), count);
  }

  /** Returns what {@link #countTableCommits} has registered; null before that. Internal. */
  public @Nullable TableCommits tableCommits() {
    return tableCommits;
  }

  @Override
  public @Nullable MissingData missingData() {
    return missingData;
  }

  @Override
  public void setMissingData(@Nullable MissingData missing) {
    missingData = missing;
  }

  @Override
  public boolean isConfirmed() {
    return connections.ownership().isConfirmed();
  }

  @Override
  public CompletionStage<Void> verifyOwner() {
    if (connections.backend().isFile() && isConfirmed()) {
      return CompletableFuture.allOf(); // a lock on the file excludes other processes
    }
    CompletableFuture<Void> done = new CompletableFuture<>();
    commits.submit(new Job.Probe(done));
    return done;
  }

  @Override
  public VersionVector held() {
    return commits.head().held();
  }

  @Override
  public Promise promise() {
    return commits.promise();
  }

  /**
   * {@inheritDoc} Raise the clock to {@code time} first, or local events will be refused.
   *
   * @return the watermark in effect, which is later if a later one was stored before
   */
  @Override
  public CompletionStage<Promise> promise(HybridTimestamp time) {
    CompletableFuture<Promise> done = new CompletableFuture<>();
    commits.submit(new Job.RaiseWatermark(time, done));
    return done;
  }

  @Override
  public CompletionStage<Void> store(List<LogRow> rows) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    commits.submit(new Job.Store(List.copyOf(rows), done));
    return done;
  }

  @Override
  public void confirmed(int writers) {
    commits.confirmed(writers);
  }

  @Override
  public CompletionStage<Void> write(String key, List<EventRecord> events) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    commits.submit(Write.of(key, events, done));
    return done;
  }

  @Override
  public CompletionStage<Void> write(Map<String, List<EventRecord>> batch) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    List<Write> parts = new ArrayList<>();
    batch.forEach((key, events) -> parts.add(Write.of(key, events, done)));
    commits.submit(new BatchWrite(parts, done));
    return done;
  }

  @Override
  public CompletionStage<LogRow> append(BiFunction<Promise, VersionVector, LogEntry> make) {
    CompletableFuture<LogRow> done = new CompletableFuture<>();
    commits.submit(new Job.Append(make, done));
    return done;
  }

  /**
   * {@inheritDoc}
   *
   * @throws DamagedRowException if the first row of the page is damaged; one further on ends the
   *     page
   */
  @Override
  public List<LogRow> log(ReplicaId origin, long after, int maxRows, long maxBytes) {
    return readCurrent(
        "the log of " + origin, () -> reader.log(origin, after, maxRows, maxBytes), List::isEmpty);
  }

  @Override
  public Optional<LogRow> row(ReplicaId origin, long lsn) {
    return readCurrent(
        "row " + lsn + " of " + origin, () -> reader.row(origin, lsn), Optional::isEmpty);
  }

  /** {@inheritDoc} A damaged row is as in {@link #log}. */
  @Override
  public List<LogRow> entityRows(String key, long afterPosition, int maxRows) {
    return entityRows(key, afterPosition, maxRows, Long.MAX_VALUE);
  }

  @Override
  public List<LogRow> entityRows(String key, long afterPosition, int maxRows, long maxBytes) {
    return mayHave(key)
        ? readCurrent(
            "the rows of " + key, () -> reader.entityRows(key, afterPosition, maxRows, maxBytes))
        : List.of();
  }

  @Override
  public List<LogRow> entityRowsAt(String key, long[] positions) {
    return readCurrent("the rows of " + key, () -> reader.entityRowsAt(key, positions));
  }

  @Override
  public boolean mayHave(String key) {
    return index.keys().mayHave(key);
  }

  @Override
  public int rowsBefore(String key, long position) {
    return index.rowsBefore(key, position);
  }

  @Override
  public void addRowListener(RowListener listener) {
    commits.addListener(listener);
  }

  @Override
  public Optional<byte[]> state(String name) {
    return read("the value '" + name + "'", () -> reader.value(name));
  }

  /** Returns all named values. */
  public Map<String, byte[]> states() {
    return read("the named values", reader::values);
  }

  @Override
  public CompletionStage<Void> putState(String name, byte[] value) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    commits.submit(new Job.Put(name, value, done));
    return done;
  }

  @Override
  public List<LogRow> marks(long afterPosition, int maxRows) {
    return read(
        "the replica records",
        () -> reader.entityRows(EntryColumns.NO_ENTITY, afterPosition, maxRows));
  }

  /** {@inheritDoc} Entity by entity. A damaged row ends it, and is to be repaired first. */
  @Override
  public ExportPage exportPage(byte[] cursor, int maxBytes) {
    return transfer.exportPage(cursor, maxBytes);
  }

  @Override
  public CompletionStage<Void> importBegin() {
    return transfer.importBegin();
  }

  @Override
  public CompletionStage<Void> importPage(byte[] body) {
    try {
      return transfer.importPage(ExportCodec.read(body, wallMillis.getAsLong()));
    } catch (IllegalArgumentException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Imports an already decoded page. */
  public CompletionStage<Void> importPage(ExportedPage page) {
    return transfer.importPage(page.form(wallMillis.getAsLong()));
  }

  @Override
  public CompletionStage<Void> importEnd(VersionVector held, Map<String, byte[]> states) {
    held.entries().keySet().forEach(this::addKnownReplica);
    return transfer.importEnd(held, states);
  }

  /**
   * Stores a snapshot of an entity. The journal keeps the newest two, those that compaction depends
   * on, and one for every two days between them.
   *
   * @param position that of the last row that it covers, from 0; replay starts after it
   * @param bytes stored unchanged
   * @return fails with a {@link JournalException} if the database rejects it
   */
  public CompletionStage<Void> saveCheckpoint(String persistenceId, long position, byte[] bytes) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    long now = wallMillis.getAsLong();
    commits.submit(new Job.Save(Snapshot.ofEntity(persistenceId, position, now, bytes), done));
    return done;
  }

  /** Returns the snapshots of an entity that can be read, newest first. */
  public List<StoredSnapshot> checkpoints(String persistenceId) {
    return isErased(persistenceId) || !index.keys().mayHaveSnapshot(persistenceId)
        ? List.of()
        : read("the snapshots of " + persistenceId, () -> snapshots.readable(persistenceId));
  }

  /**
   * Works like {@link #checkpoints}, and lists a damaged one without bytes: it may have been the
   * only copy of compacted events.
   */
  public List<StoredSnapshot> checkpointsWithDamaged(String persistenceId) {
    return checkpointsWithDamaged(persistenceId, Integer.MAX_VALUE);
  }

  /** Works like {@link #checkpointsWithDamaged(String)} for the newest snapshots only. */
  public List<StoredSnapshot> checkpointsWithDamaged(String persistenceId, int limit) {
    return isErased(persistenceId) || !index.keys().mayHaveSnapshot(persistenceId)
        ? List.of()
        : read(
            "the snapshots of " + persistenceId, () -> snapshots.withDamaged(persistenceId, limit));
  }

  /**
   * Replaces all snapshots and history marks of an entity by at most one snapshot, atomically.
   * Compaction waits meanwhile, so the rows that {@code replacement} relies on stay.
   *
   * @param replacement must cover every compacted event; if it throws, nothing is changed
   */
  public void replaceCheckpoints(
      String persistenceId, Supplier<Optional<StoredSnapshot>> replacement) {
    long now = wallMillis.getAsLong();
    compactor.replaceSnapshots(
        persistenceId,
        () ->
            replacement
                .get()
                .map(one -> Snapshot.ofEntity(persistenceId, one.position(), now, one.bytes())));
  }

  /** Returns the replicas of whose logs compaction has removed rows. */
  public Set<ReplicaId> compactedLogs() {
    return read("the list of compacted logs", () -> reader.fullFrom().keySet());
  }

  /**
   * Stores a history mark, replacing one with the same number of events. A mark is deleted when
   * compaction removes rows after it.
   *
   * @param content what a fold needs to start there; stored unchanged
   * @return fails with a {@link JournalException} if the database rejects it
   */
  public CompletionStage<Void> saveMark(String persistenceId, HistoryMark mark, byte[] content) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    commits.submit(new Job.Mark(persistenceId, mark, content, done));
    return done;
  }

  /** See {@link ResultSql#replace}. Does not block. */
  public CompletionStage<Void> replaceResults(
      String key, long from, long to, List<ResultRow> rows) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    commits.submit(new Job.Results(key, from, to, rows, done));
    return done;
  }

  /** See {@link ResultSql#find}. */
  public Optional<byte[]> results(String key, long index, List<Long> stamps) {
    return isErased(key)
        ? Optional.empty()
        : read("the history of " + key, () -> snapshots.results(key, index, stamps));
  }

  /** Returns the history marks of an entity, oldest first. */
  public List<HistoryMark> marks(String persistenceId) {
    return isErased(persistenceId)
        ? List.of()
        : read("the history of " + persistenceId, () -> snapshots.marks(persistenceId));
  }

  /** Returns the content stored with a mark; empty if it is missing or damaged. */
  public Optional<byte[]> content(String persistenceId, HistoryMark mark) {
    return read(
        "the history of " + persistenceId,
        () -> Optional.ofNullable(snapshots.content(persistenceId, mark)));
  }

  /**
   * Finds an entity's damaged rows by reading and hashing all of them. For diagnosis and before a
   * repair; O(rows of the entity).
   */
  public List<DamagedRowException> damaged(String persistenceId) {
    return read("the rows of " + persistenceId, () -> repair.damaged(persistenceId));
  }

  /**
   * Replaces a damaged row with an intact copy from a peer. The copy must equal what was written
   * here in entity, origin, LSN, dot, time and contents, which is verified by the content hash and
   * the row's stored checksum.
   *
   * @return false if the local row is not damaged
   * @throws JournalException if the copy is also damaged, or is a different row; nothing is changed
   *     then
   */
  public boolean repair(LogRow copy) {
    return JournalConnections.once(
        "row " + copy.lsn() + " of " + copy.origin(), () -> repair.repair(copy));
  }

  /**
   * Removes the events that {@code retention} releases, from entities with a snapshot that covers
   * them and that a fold can start from. Transactions have at most 500 rows, so they do not delay
   * writers. This takes long on a large journal, so call it for a few entities at a time.
   *
   * <p>Does nothing while a joining replica copies this journal, and for five minutes afterwards.
   *
   * <p>Afterwards, {@link #log} has holes below {@link #firstFullLsn}. Rows other than events stay.
   *
   * @param archive receives the rows before they are removed; null to drop them
   * @param afterId the persistence id after which to continue; empty to begin
   * @param maxEntities at least 1
   * @throws java.io.UncheckedIOException if the archive cannot be written; rows that were not
   *     archived stay
   */
  public CompactionReport compact(
      Retention retention,
      SnapshotRule rule,
      @Nullable JournalArchive archive,
      String afterId,
      int maxEntities) {
    if (transfer.isExporting()) {
      LOG.debug("compaction is postponed while a joining replica copies this node's data");
      return new CompactionReport(0, 0, 0, 0, 0, Optional.empty());
    }
    return JournalConnections.once(
        "the journal for compaction",
        () -> compactor.compact(retention, rule, archive, afterId, maxEntities));
  }

  /**
   * Works like {@link #compact} for the entities that {@linkplain SnapshotRule#hasLifetime have a
   * lifetime}, which need no snapshot beforehand. Handles the rows that have become old since the
   * last call, or 20,000 of each log. For one thread at a time.
   *
   * @return the number of removed rows
   */
  public long compactIdle(
      Retention retention, SnapshotRule rule, @Nullable JournalArchive archive) {
    return JournalConnections.once(
        "the journal for compaction", () -> idle.step(retention, rule, archive));
  }

  /**
   * Returns an upper bound of the old rows that {@link #compactIdle} has yet to examine; 0 if it
   * keeps up. From memory.
   */
  public long compactionBacklog() {
    return idle.backlog();
  }

  @Override
  public <T> T withRowsOf(String key, Supplier<T> load) {
    return idle.locks().load(key, load);
  }

  @Override
  public boolean isErased(String key) {
    return erased.contains(key);
  }

  @Override
  public Optional<EventRecord> erasure(String key) {
    EventRecord cached = erased.cached(key);
    if (cached != null || !isErased(key)) {
      return Optional.ofNullable(cached);
    }
    return read(
        "the erasure of " + key,
        () -> {
          try (Connection connection = connections.pool().getConnection()) {
            return Optional.ofNullable(ErasedEntities.stored(connection, key));
          }
        });
  }

  /** Returns whether nothing of the contents of erased entities is in the journal any more. */
  public boolean hasErased() {
    return !erased.hasDecided();
  }

  /**
   * Returns the next erased entities whose events an archive may still hold, sorted. Call {@link
   * #archiveErased} once they are removed.
   */
  public Set<String> toEraseInArchive() {
    return read("the list of erased entities", () -> erased.inArchive(connections.pool()));
  }

  /** Records that no archive holds events of these entities any more. */
  public void archiveErased(Set<String> keys) {
    JournalConnections.once(
        "the list of erased entities",
        () -> {
          eraser.archived(keys);
          return keys;
        });
  }

  /** Returns the LSN from which a log has no holes from compaction; 1 if it has none at all. */
  public long firstFullLsn(ReplicaId origin) {
    return read(
        "the uncompacted part of the log of " + origin, () -> compactor.firstFullLsn(origin));
  }

  /**
   * Returns the time spans of a log's events between two LSNs, keyed by {@code (lsn - 1) /
   * stretch}. A range without events has no entry. O(rows) in the database, without reading
   * payloads.
   */
  public SortedMap<Long, TimeSpan> spans(ReplicaId origin, long from, long to, int stretch) {
    return readCurrent("the timestamps of " + origin, () -> times.spans(origin, from, to, stretch));
  }

  /** Counts a log's rows strictly between two LSNs. O(rows). */
  public long count(ReplicaId origin, long after, long before) {
    return readCurrent("the rows of " + origin, () -> times.count(origin, after, before));
  }

  /**
   * Returns whether another process has since opened the database. All writes of this process are
   * then refused, and it must exit.
   */
  public boolean isTakenOver() {
    return ended.getNow(null) instanceof FencedException;
  }

  /**
   * Completes when this process can never write to the database again, with the reason: a {@link
   * FencedException} if another process has opened it, or the error that ended the commit thread,
   * such as an {@link OutOfMemoryError}. The process, or the part that uses the database, must then
   * stop. Completes on a journal thread, so do not block.
   */
  public CompletionStage<Throwable> ended() {
    return ended;
  }

  /**
   * Completes when the database is found to have lost acknowledged commits, after a failover to a
   * lagging standby or its replacement by an old copy. From then on, only {@linkplain #putState
   * named values} are written, reads that could miss a row fail, and {@link #held} reports the
   * remaining rows. Completes on a journal thread, so do not block.
   */
  public CompletionStage<Void> wentBack() {
    return commits.lostCommits();
  }

  /** Returns why commits fail at present; null if they succeed. Does not block. */
  public @Nullable CommitFailure failure() {
    return commits.failure();
  }

  <T> T read(String what, JournalConnections.Query<T> query) {
    return connections.read(what, query);
  }

  /** Runs a query whose caller cannot tell from the result that commits are missing. */
  <T> T readCurrent(String what, JournalConnections.Query<T> query) {
    return readCurrent(what, query, _ -> true);
  }

  /** Saves the check, a second query, for results that missing commits cannot have changed. */
  private <T> T readCurrent(
      String what, JournalConnections.Query<T> query, Predicate<T> mayBeIncomplete) {
    return read(
        what,
        () -> {
          T result = query.run();
          if (mayBeIncomplete.test(result)) {
            commits.requireAllCommits();
          }
          return result;
        });
  }

  public JournalConnections connections() {
    return connections;
  }

  CommitQueue commits() {
    return commits;
  }

  MessageRows messages() {
    return messages;
  }

  LogReader reader() {
    return reader;
  }

  Snapshots snapshots() {
    return snapshots;
  }

  /**
   * Returns the persistence ids that start with {@code prefix} and come after {@code after}, in
   * {@code IdOrder}.
   *
   * @param limit at least 1
   */
  public List<String> persistenceIds(String prefix, String after, int limit) {
    return readCurrent("the persistence ids", () -> reader.persistenceIds(prefix, after, limit));
  }

  /**
   * Returns the configuration that makes Pekko Persistence use this package's journal and snapshot
   * plugins. The actor system must then be {@linkplain JournalBinding#bind bound} to this database.
   */
  public Config pluginConfig() {
    return ConfigFactory.parseMap(
        Map.of(
            "pekko.persistence.journal.plugin", "converge-journal",
            "pekko.persistence.snapshot-store.plugin", "converge-snapshots"),
        "the journal's settings");
  }

  /** Waits for the commit in flight, fails the waiting writes, and releases the database. */
  @Override
  public void close() {
    index.keys().close();
    eraser.close();
    commits.close();
    space.close();
    scrubber.stop();
    connections.close();
    scrubber.close();
    if (ownsGroup) {
      group.close();
    }
  }
}
