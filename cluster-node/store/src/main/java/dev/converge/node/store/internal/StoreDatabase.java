package dev.converge.node.store.internal;

import dev.converge.crdt.ORMap;
import dev.converge.crdt.Variant;
import dev.converge.crdt.binary.DecodingException;
import dev.converge.crdt.causal.DotStore;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.node.store.internal.bucket.DotRuns;
import dev.converge.node.store.internal.disk.IdleTable;
import dev.converge.node.store.internal.disk.LogWindow;
import dev.converge.node.store.internal.disk.PurgeMark;
import dev.converge.node.store.internal.disk.StoreReader;
import dev.converge.node.store.internal.disk.StoreRows;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.DatabaseFile;
import dev.converge.replica.journal.Dialect;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.Tables;
import dev.converge.replica.journal.tables.PartitionTables;
import dev.converge.replica.journal.tables.TableAccess;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.pekko.util.ByteString;

/**
 * The persistent storage of a store. Small changes of all buckets are appended to one log, so that
 * a transaction writes little more than their size; large changes are stored with their bucket. A
 * bucket is rewritten when its changes far exceed its size, when it has shrunk considerably, or
 * when the log is long and the bucket owns its oldest rows. Write amplification therefore stays
 * small regardless of the size of a value, and removed data does not accumulate.
 *
 * <p>On PostgreSQL there is no log, and small changes are also stored with their bucket. So are
 * those in a file that was migrated from H2.
 *
 * <p>Not thread-safe, except for {@link #close} and {@link #nextNumber}.
 */
public final class StoreDatabase implements AutoCloseable {
  private static final int PIECE_BYTES = 1 << 20;
  private static final long SMALL_BYTES = 16 << 10;

  /** The number of rows that load as quickly as a small state. */
  private static final int FEW_ROWS = 32;

  /**
   * The state size that allows one more row; otherwise every 32nd write would rewrite everything.
   */
  private static final int BYTES_A_ROW = 2 << 10;

  /** Rewriting a bucket below this size frees no space; larger ones fill their own pages. */
  private static final int PAGE_BYTES = 4 << 10;

  /** The log may grow to the total size of all states, within these bounds. */
  private static final long MIN_LOG_BYTES = 16 << 20;

  private static final long MAX_LOG_BYTES = 128 << 20;

  /**
   * The least number of buckets rewritten whole to bound the log; more if a transaction has more
   * changes.
   */
  private static final int LEAST_OLDEST = 8;

  /** As the log nears its limit, one bucket is rewritten for this many changes. */
  private static final int CHANGES_A_REWRITE = 8;

  /** The obsolete start of the log is deleted once it has this size. */
  private static final long DELETED_BYTES = 1 << 20;

  /** The most rows that a transaction deletes from the log, beyond as many as it may add. */
  private static final int DELETED_ROWS = 4_096;

  /** The bytes of a context without gaps, in a cluster of several nodes. */
  private static final int SHORT_CONTEXT = 256;

  private final TableAccess tables;
  private final boolean isLogging;
  private final LogWindow log = new LogWindow();

  /** The bytes in each bucket's own rows: its state and the large changes since. */
  private final long[] baseBytes = new long[Buckets.COUNT];

  private final long[] addedBytes = new long[Buckets.COUNT];
  private final int[] addedRows = new int[Buckets.COUNT];
  private long partBytes;

  /** Each bucket's stored state, its estimated size (-1 if unknown), and its largest size since. */
  private final List<ORMap<String, Variant>> written =
      new ArrayList<>(Collections.nCopies(Buckets.COUNT, Buckets.EMPTY));

  private final long[] heldBytes = new long[Buckets.COUNT];
  private final long[] mostHeldBytes = new long[Buckets.COUNT];
  private final AtomicLong nextNumber = new AtomicLong(1);
  private final IdleTable idle;

  private StoreDatabase(TableAccess tables, boolean isLogging) {
    this.tables = tables;
    this.isLogging = isLogging;
    this.idle = new IdleTable(tables);
  }

  /** Returns the number of the next row: those below are written, or about to be. */
  public long nextNumber() {
    return nextNumber.get();
  }

  /** Returns the table of keys' last write times. For one thread. */
  public IdleTable idle() {
    return idle;
  }

  /**
   * Opens the database in the file {@code store} of {@code folder}, or a new one.
   *
   * @param isFlushed whether commits are forced to the disk, against loss of power
   * @throws StoreDatabaseException if it cannot be opened
   */
  public static StoreDatabase open(Path folder, boolean isFlushed) {
    return at(new DatabaseFile(folder, "store").address(isFlushed));
  }

  /**
   * Opens the tables in the database at {@code address}. A file-based store has its own file.
   *
   * @throws StoreDatabaseException if it cannot be opened
   */
  public static StoreDatabase at(DatabaseAddress address) {
    try {
      boolean isLogging = address.dialect() == Dialect.SQLITE;
      Tables tables =
          Tables.open(
              address,
              types ->
                  isLogging
                      ? List.of(
                          StoreRows.partTable(types),
                          IdleTable.table(types),
                          StoreRows.logTable(types))
                      : List.of(StoreRows.partTable(types), IdleTable.table(types)));
      StoreDatabase database = new StoreDatabase(TableAccess.of(tables), isLogging);
      if (isLogging) {
        database.mark();
      }
      return database;
    } catch (SQLException | JournalException e) {
      throw new StoreDatabaseException("store database error: " + e.getMessage(), e);
    }
  }

  /** Returns the database in a partition's tables, which have no log. */
  static StoreDatabase in(PartitionTables tables) {
    return new StoreDatabase(tables, false);
  }

  private void mark() throws SQLException {
    try {
      int needed = tables.write(StoreRows::mark);
      if (needed > StoreRows.FORMAT_VERSION) {
        throw new StoreDatabaseException(
            "the store's database requires format version "
                + needed
                + ", but this node supports version "
                + StoreRows.FORMAT_VERSION
                + "; upgrade this node");
      }
    } catch (SQLException | RuntimeException e) {
      tables.close();
      throw e;
    }
  }

  // Reading

  /**
   * Loads the stored data into an empty store.
   *
   * @throws StoreDatabaseException if it cannot be read
   */
  public void load(LocalStore store) {
    try {
      IdleTable.Stored known =
          store.idle().isEmpty() ? new IdleTable.Stored(0, 0, Map.of()) : readIdle();
      StoreReader reader = new StoreReader(known.knownTo(), isLogging, BucketCodec::decode);
      tables.readAll(connection -> {
        reader.read(connection, this::isRead);
        return true;
      });
      IntStream.range(0, Buckets.COUNT).filter(reader::hasRemovedKey).forEach(store::removedIn);
      reader.forEachBucket((bucket, state) -> {
        written.set(bucket, state);
        heldBytes[bucket] = -1;
        store.load(bucket, state);
      });
      if (!store.idle().isEmpty()) {
        loadIdle(store, known, reader.changedLately());
      }
    } catch (SQLException | CompletionException e) {
      throw new StoreDatabaseException("cannot read the store's database: " + e.getMessage(), e);
    }
  }

  private void isRead(StoreRows.Row row, boolean isLogged) {
    nextNumber.accumulateAndGet(row.number() + 1, Math::max);
    if (isLogged) {
      log.added(row.bucket(), row.number(), row.body().size());
    } else {
      addedBytes[row.bucket()] += row.body().size();
      addedRows[row.bucket()]++;
      partBytes += row.body().size();
    }
  }

  private IdleTable.Stored readIdle() throws SQLException {
    try {
      return idle.read();
    } catch (DecodingException e) {
      throw new StoreDatabaseException("a row of store_idle is damaged: " + e.getMessage(), e);
    }
  }

  /**
   * @param unknown buckets with changes of which it is not stored when they were, as after a crash
   */
  private static void loadIdle(LocalStore store, IdleTable.Stored known, BitSet unknown) {
    store.idle().countTo(known.counted());
    Map<String, Long> changed = new HashMap<>();
    store.forEachKey(key -> {
      Long at = unknown.get(Buckets.of(key)) ? null : known.keys().get(key);
      changed.put(key, at == null ? Long.valueOf(known.counted()) : at);
    });
    store.idle().load(changed);
  }

  // Restoring a backup

  /** Deletes all stored data. */
  public void clear() throws SQLException {
    tables.write(StoreRows::clear);
  }

  /** Adds rows of a {@link StoreExport}, before anything is loaded or written. */
  public void add(List<StoreRow> rows) throws SQLException {
    tables.write(connection -> {
      try (StoreRows.Batch batch = new StoreRows.Batch(connection)) {
        for (StoreRow row : rows) {
          batch.part(row(row.bucket(), row.kind(), row.body()));
        }
        batch.flush();
      }
      return rows.size();
    });
  }

  // Writing

  /** See {@link TableAccess#commits}. */
  public long commits() {
    return tables.commits();
  }

  /**
   * Returns whether the database has lost committed data. All buckets must then be saved again, and
   * each is rewritten in full.
   *
   * @param isAsked whether to query the database server now, if there is one
   */
  public boolean takeLost(boolean isAsked) throws SQLException {
    boolean isLost = tables.takeLost(isAsked);
    if (isLost) {
      Arrays.fill(addedRows, Integer.MAX_VALUE);
    }
    return isLost;
  }

  /**
   * The pending writes of one bucket.
   *
   * @param taken the bucket's changes
   * @param deltas its encoded deltas
   * @param large the deltas that are written in pieces
   */
  public record Change(
      LocalStore.BucketChanges taken, List<byte[]> deltas, List<ORMap<String, Variant>> large) {}

  /** Returns whether a delta is too large to be one row. One dot cannot be divided. */
  public static boolean isLarge(ORMap<String, Variant> delta) {
    DotStore values = Buckets.store(delta);
    return values.size() > 1 && SizeGuard.estimate(values) > PIECE_BYTES;
  }

  /**
   * Writes all changes in one transaction, or throws.
   *
   * @param changes at most one for each bucket, since the rows of an earlier change must not remain
   *     beside the state that replaces them
   */
  public void write(List<Change> changes) throws SQLException {
    write(changes, oldest(changes.size()));
  }

  /** Replaces all rows of these buckets by their saved states, in one transaction. */
  public void rewrite(List<Integer> buckets) throws SQLException {
    write(List.of(), buckets);
  }

  /** See {@link StoreRows#deleteObsolete}. */
  public long deleteObsolete(long after, int count) throws SQLException {
    return isLogging
        ? tables.write(connection -> StoreRows.deleteObsolete(connection, log, after, count))
        : after;
  }

  /** Returns whether nothing was written since {@link #markPurged}. Call it after loading. */
  public boolean isPurged() throws SQLException {
    return isLogging && tables.readAll(PurgeMark::read) == nextNumber.get() - 1;
  }

  /** Records that an SQLite file holds no deleted values now. */
  public void markPurged() throws SQLException {
    if (isLogging) {
      tables.write(PurgeMark::write);
    }
  }

  /** Removes the bytes of deleted rows from an SQLite file, in the background. */
  public CompletionStage<Void> scrub() {
    return tables.scrub();
  }

  private void write(List<Change> changes, List<Integer> rewritten) throws SQLException {
    BitSet buckets = new BitSet();
    for (Change change : changes) {
      if (buckets.get(change.taken().bucket())) {
        throw new IllegalArgumentException("bucket " + change.taken().bucket() + " occurs twice");
      }
      buckets.set(change.taken().bucket());
    }
    Set<Integer> oldest = new HashSet<>(rewritten);
    long first = nextNumber.get();
    boolean isLogCut = log.unusedBytes() >= DELETED_BYTES;
    List<Runnable> accounts = new ArrayList<>();
    boolean isDropped =
        tables.write(connection -> {
          try (StoreRows.Batch batch = new StoreRows.Batch(connection)) {
            for (Change change : changes) {
              boolean isOldest = oldest.remove(change.taken().bucket());
              accounts.add(write(change, isOldest, first, batch));
            }
            for (int bucket : oldest) {
              accounts.add(writeState(bucket, written.get(bucket), first, batch));
            }
            batch.flush();
            return isLogCut && batch.deleteLog(log.start(first), DELETED_ROWS + 3 * changes.size());
          }
        });
    if (isDropped) {
      log.dropped();
    }
    accounts.forEach(Runnable::run);
  }

  /** Returns the buckets to rewrite so that the log stops growing. */
  private List<Integer> oldest(int changes) {
    long limit = Math.clamp(partBytes, MIN_LOG_BYTES, MAX_LOG_BYTES);
    if (log.bytes() > limit) {
      return log.oldest(Math.max(LEAST_OLDEST, changes));
    }
    // Evenly spread writes make all buckets due at once. Starting early keeps each commit short.
    return log.bytes() > limit - limit / 8
        ? log.oldest(1 + changes / CHANGES_A_REWRITE)
        : List.of();
  }

  /** Returns the bookkeeping to run after the commit, as do the methods below. */
  private Runnable write(Change change, boolean isOldest, long first, StoreRows.Batch batch)
      throws SQLException {
    int bucket = change.taken().bucket();
    LocalBucket.Unsaved unsaved = change.taken().unsaved();
    long largeBytes = 0;
    for (byte[] delta : change.deltas()) {
      largeBytes += isLogged(delta.length) ? 0 : delta.length;
    }
    for (ORMap<String, Variant> delta : change.large()) {
      largeBytes += SizeGuard.estimate(Buckets.store(delta));
    }
    // Only a bucket with pages of its own is rewritten for having shrunk, so others go unmeasured.
    boolean isMeasured = baseBytes[bucket] + addedBytes[bucket] + largeBytes > PAGE_BYTES;
    DotStore held = Buckets.store(written.get(bucket));
    long before =
        !isMeasured ? -1 : heldBytes[bucket] < 0 ? SizeGuard.estimate(held) : heldBytes[bucket];
    long holdsBytes =
        isMeasured ? before + SizeGuard.growth(held, Buckets.store(unsaved.state())) : -1;
    long most = Math.max(mostHeldBytes[bucket], before);
    boolean isWhole = isOldest || isGrown(bucket, largeBytes) || isShrunk(bucket, holdsBytes, most);
    Runnable rows =
        isWhole ? writeState(bucket, unsaved.state(), first, batch) : writeDeltas(change, batch);
    return () -> {
      written.set(bucket, unsaved.state());
      heldBytes[bucket] = holdsBytes;
      mostHeldBytes[bucket] = isWhole ? holdsBytes : Math.max(most, holdsBytes);
      rows.run();
    };
  }

  private boolean isGrown(int bucket, long more) {
    return addedBytes[bucket] + more > Math.max(SMALL_BYTES, 2 * baseBytes[bucket])
        || addedRows[bucket] > FEW_ROWS + baseBytes[bucket] / BYTES_A_ROW;
  }

  private boolean isShrunk(int bucket, long holdsBytes, long most) {
    return holdsBytes < most / 2 && baseBytes[bucket] + addedBytes[bucket] > PAGE_BYTES;
  }

  /** Writes a bucket's whole state, replacing its previous rows. */
  private Runnable writeState(
      int bucket, ORMap<String, Variant> state, long first, StoreRows.Batch batch)
      throws SQLException {
    batch.deleteParts(bucket, first);
    byte[] seen = BucketCodec.encodeSeen(state);
    batch.part(row(bucket, isLogging ? StoreRows.STATE : StoreRows.SEEN, seen));
    long bytes = seen.length + writeValues(bucket, state, seen.length, batch);
    return () -> {
      partBytes += bytes - baseBytes[bucket] - addedBytes[bucket];
      baseBytes[bucket] = bytes;
      addedBytes[bucket] = 0;
      addedRows[bucket] = 0;
      log.saved(bucket);
    };
  }

  /** Writes a state's values, and returns their size. */
  private long writeValues(
      int bucket, ORMap<String, Variant> state, int contextBytes, StoreRows.Batch batch)
      throws SQLException {
    // A state is a delta too. Repeating a short context costs less than listing the live dots.
    if (contextBytes > SHORT_CONTEXT || state.isEmpty() || isLarge(state)) {
      return writePieces(bucket, state, DotRuns.of(Buckets.store(state)), batch);
    }
    byte[] whole = BucketCodec.encode(state);
    addPart(bucket, whole, batch);
    return whole.length;
  }

  private Runnable writeDeltas(Change change, StoreRows.Batch batch) throws SQLException {
    int bucket = change.taken().bucket();
    LocalBucket.Unsaved unsaved = change.taken().unsaved();
    List<StoreRows.Row> small = new ArrayList<>(3);
    change.deltas().forEach(delta -> small.add(row(bucket, StoreRows.DELTA, delta)));
    long bytes = 0;
    for (ORMap<String, Variant> delta : change.large()) {
      bytes += writePieces(bucket, delta, DotRuns.of(Buckets.context(delta)), batch);
    }
    if (unsaved.isWidened()) {
      small.add(row(bucket, StoreRows.SEEN, BucketCodec.encodeSeen(unsaved.state())));
    }
    List<StoreRows.Row> logged = new ArrayList<>(small.size());
    int rows = 0;
    for (StoreRows.Row row : small) {
      if (isLogged(row.body().size())) {
        batch.log(row);
        logged.add(row);
      } else {
        batch.part(row);
        bytes += row.body().size();
        rows++;
      }
    }
    long addedNow = bytes;
    int rowsNow = rows;
    return () -> {
      partBytes += addedNow;
      addedBytes[bucket] += addedNow;
      addedRows[bucket] += rowsNow;
      logged.forEach(row -> log.added(bucket, row.number(), row.body().size()));
    };
  }

  private boolean isLogged(int bytes) {
    return isLogging && bytes <= PAGE_BYTES;
  }

  /** Writes one row per piece, with only one in memory at a time, and returns their total size. */
  private long writePieces(
      int bucket, ORMap<String, Variant> state, DotRuns wanted, StoreRows.Batch batch)
      throws SQLException {
    long[] bytes = {0};
    DeltaSlicer.<SQLException>each(
        state,
        wanted,
        PIECE_BYTES,
        piece -> {
          byte[] body = BucketCodec.encode(piece);
          addPart(bucket, body, batch);
          bytes[0] += body.length;
        });
    return bytes[0];
  }

  private void addPart(int bucket, byte[] delta, StoreRows.Batch batch) throws SQLException {
    batch.part(row(bucket, StoreRows.DELTA, delta));
    if (delta.length > PAGE_BYTES) {
      batch.flush();
    }
  }

  private StoreRows.Row row(int bucket, int kind, byte[] body) {
    return new StoreRows.Row(
        bucket, nextNumber.getAndIncrement(), kind, ByteString.fromArrayUnsafe(body));
  }

  /** Closes the connections. */
  @Override
  public void close() {
    tables.close();
  }
}
