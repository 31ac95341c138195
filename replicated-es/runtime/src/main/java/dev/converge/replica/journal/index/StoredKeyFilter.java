package dev.converge.replica.journal.index;

import dev.converge.replica.journal.database.UpkeepThreads;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.memory.MemoryBudget;
import dev.converge.replica.threads.SerialExecutor;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * An in-memory Bloom filter of the entities with stored data, so that creating an entity needs no
 * query. Until the keys are loaded from the database, every entity may have data. Thread-safe.
 */
public final class StoredKeyFilter implements AutoCloseable {
  private static final Logger LOG = Loggers.of(StoredKeyFilter.class);
  private static final int PAGE = 5_000;

  /**
   * The number of questions after which the keys of a large database are loaded. That costs
   * O(entities), which a journal that is opened for a few writes, as in a return, would never earn
   * back.
   */
  private static final int QUESTIONS = 1_000;

  private final KeyFilter filter = new KeyFilter(0);
  private final KeyFilter withSnapshot = new KeyFilter(0);
  private final int partitions;
  private final AtomicInteger questions = new AtomicInteger();
  private volatile Runnable load = () -> {};
  private volatile @Nullable SerialExecutor loading;
  private volatile boolean isComplete;
  private volatile boolean isClosed;

  /** Creates the filter of one of so many partitions, which divide the budget equally. */
  StoredKeyFilter(int partitions) {
    this.partitions = partitions;
    useBudget(MemoryBudget.ofHeap());
  }

  public void useBudget(MemoryBudget budget) {
    long bytes = budget.bytes(MemoryBudget.Cache.STORED_KEYS) / partitions;
    filter.limit(bytes - bytes / 10);
    withSnapshot.limit(bytes / 10);
  }

  /** Records a key, before readers are notified of its row. */
  public void add(String key) {
    filter.add(key);
  }

  /** Records a key, before its snapshot is stored. */
  public void addSnapshot(String key) {
    filter.add(key);
    withSnapshot.add(key);
  }

  /** Returns false only if an entity has no snapshot, as is the rule for small ones. */
  public boolean mayHaveSnapshot(String key) {
    return !isComplete || withSnapshot.mayContain(key);
  }

  /** Returns true only if an entity has no stored data. Never starts loading the keys. */
  boolean isNew(String key) {
    return isComplete && !filter.mayContain(key);
  }

  /** See {@code ReplicaLog.mayHave}. */
  public boolean mayHave(String key) {
    if (isComplete) {
      return filter.mayContain(key);
    }
    if (questions.incrementAndGet() == QUESTIONS) {
      load.run();
    }
    return true;
  }

  /**
   * Reads the keys of a small database at once, and otherwise in the background once it is busy.
   */
  public void read(DataSource source, SerialExecutor background) {
    if (!read(source, 1)) {
      loading = background;
      load = () -> background.execute(() -> read(source, Integer.MAX_VALUE));
    }
  }

  /** Returns false if a table has more pages than {@code maxPages}. */
  private boolean read(DataSource source, int maxPages) {
    try {
      // In this order: compaction removes an entity's last run only after it has a snapshot.
      for (String table : List.of("entity_run", "snapshot")) {
        if (!read(source, table, maxPages)) {
          return false;
        }
      }
      isComplete = true;
    } catch (SQLException e) {
      if (!isClosed) {
        LOG.warn(
            "cannot load the stored entity ids, so creating entities is slower until"
                + " the next start: {}",
            e.getMessage());
      }
    }
    return true;
  }

  private boolean read(DataSource source, String table, int maxPages) throws SQLException {
    String from = "";
    for (int pages = 0; pages < maxPages && !isClosed; pages++) {
      List<String> keys;
      try (Connection connection = source.getConnection()) {
        keys = PersistenceIds.page(connection, table, from, PAGE);
      }
      keys.forEach(table.equals("snapshot") ? this::addSnapshot : this::add);
      if (keys.size() < PAGE) {
        return true;
      }
      from = PersistenceIds.behind(keys.getLast());
    }
    return false;
  }

  @Override
  public void close() {
    isClosed = true;
    SerialExecutor background = loading;
    if (background != null) {
      boolean unused = UpkeepThreads.stop(background);
    }
  }
}
