package dev.converge.replica.journal;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import dev.converge.replica.journal.database.Backend;
import dev.converge.replica.journal.database.FileScrubber;
import dev.converge.replica.journal.database.SpaceReclaimer;
import dev.converge.replica.journal.database.Standby;
import dev.converge.replica.journal.database.Statements;
import dev.converge.replica.journal.database.UpkeepThreads;
import dev.converge.replica.journal.database.WriteAccess;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.sql.ColumnTypes;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tables for node data other than the journal, with the same durability guarantees. A file must not
 * be shared with a journal or with another instance, because their writes would not be serialized.
 *
 * <p>Thread-safe. Every method blocks on the database.
 */
public final class Tables implements AutoCloseable {
  private final @Nullable JournalGroup ownGroup;
  private final HikariDataSource pool;

  /** The same as {@link #pool}, unless the tables were opened with readers of their own. */
  private volatile HikariDataSource readers;

  private final WriteAccess writing;
  private final TablesOwner owner = new TablesOwner();
  private final SpaceReclaimer space;
  private final FileScrubber scrubber;

  /** The body of a transaction. */
  public interface Work<T> {
    /** Runs the transaction. The connection has auto-commit disabled and must not be retained. */
    T run(Connection connection) throws SQLException;
  }

  private Tables(
      HikariDataSource pool,
      WriteAccess writing,
      UpkeepThreads threads,
      @Nullable JournalGroup ownGroup) {
    this.ownGroup = ownGroup;
    this.pool = pool;
    this.readers = pool;
    this.writing = writing;
    this.space = SpaceReclaimer.start(writing, threads.space(new CompletableFuture<>()));
    this.scrubber = new FileScrubber(writing, threads.scrubbing(new CompletableFuture<>()));
  }

  /**
   * Opens a database and creates tables that are defined with its own column types.
   *
   * @param address a dedicated database file, or a PostgreSQL database
   * @param ddl returns statements that create any missing tables
   * @throws JournalException if the database cannot be opened
   */
  public static Tables open(DatabaseAddress address, Function<ColumnTypes, List<String>> ddl) {
    return openWith(address, ddl.apply(address.backend().types()));
  }

  /**
   * Opens a database of one partition, which shares the threads and the memory of the node's
   * journals. Internal.
   *
   * @throws JournalException if the database cannot be opened
   */
  public static Tables open(
      DatabaseAddress address, Function<ColumnTypes, List<String>> ddl, JournalGroup group) {
    return openWith(address, ddl.apply(address.backend().types()), group, false);
  }

  /**
   * Works like {@link #open(DatabaseAddress, Function, JournalGroup)}, with separate connections
   * for reads, so that these run beside each other and beside a write. Internal.
   */
  public static Tables openWithReaders(
      DatabaseAddress address, Function<ColumnTypes, List<String>> ddl, JournalGroup group) {
    Tables tables = open(address, ddl, group);
    try {
      tables.readers =
          address.start(address.readers(), group.partitions(), group.threads().timers());
      return tables;
    } catch (RuntimeException e) {
      tables.close();
      throw new JournalException("cannot open " + address + ": " + e.getMessage(), e);
    }
  }

  private static Tables openWith(DatabaseAddress address, List<String> ddl) {
    JournalGroup own = new JournalGroup(PartitionLayout.SINGLE);
    try {
      return openWith(address, ddl, own, true);
    } catch (RuntimeException e) {
      own.close();
      throw e;
    }
  }

  private static Tables openWith(
      DatabaseAddress address, List<String> ddl, JournalGroup group, boolean ownsGroup) {
    Backend backend = address.backend();
    address.prepare(connection -> Statements.execute(connection, ddl));
    HikariDataSource pool;
    try {
      pool = address.start(address.writers(), group.partitions(), group.threads().timers());
    } catch (RuntimeException e) {
      throw new JournalException("cannot open " + address + ": " + e.getMessage(), e);
    }
    WriteAccess writing = new WriteAccess(backend.newLock(address.flushed()), pool);
    Tables tables = new Tables(pool, writing, group.threads(), ownsGroup ? group : null);
    try {
      tables.writing.transaction(connection -> {
        backend.unlimited(connection);
        Statements.execute(connection, ddl);
        if (tables.isAtServer()) {
          Statements.execute(connection, List.of(TablesOwner.TABLE));
          tables.owner.claim(connection);
        }
        return ddl.size();
      });
      return tables;
    } catch (SQLException e) {
      tables.space.close();
      pool.close();
      throw new JournalException(
          "cannot create tables in " + address + ": " + Standby.describe(e), e);
    }
  }

  private boolean isAtServer() {
    return writing.turns().isAtServer();
  }

  /**
   * Runs and commits a write transaction. Write transactions are serialized.
   *
   * @throws SQLException if the transaction failed or, with PostgreSQL, if its outcome is unknown
   * @throws FencedException if another process has since opened the tables; nothing is written
   */
  public <T> T write(Work<T> work) throws SQLException {
    try {
      return isAtServer()
          ? owner.write(writing::transaction, work)
          : writing.transaction(work::run);
    } catch (SQLException e) {
      renew();
      throw e;
    }
  }

  /**
   * Returns whether the database was found to have lost acknowledged commits since the last call,
   * for example after a failover to a lagging standby. Such data is lost unless it is still in
   * memory.
   *
   * @param isAsked whether to query the server now; otherwise, the result reflects what recent
   *     writes detected
   * @throws FencedException if another process has since opened the tables
   */
  public boolean takeLost(boolean isAsked) throws SQLException {
    if (isAsked && isAtServer()) {
      read(connection -> {
        owner.look(connection);
        return true;
      });
    }
    return owner.takeLost();
  }

  /** Returns the number of commits on a server; 0 in a file. From memory. */
  public long commits() {
    return owner.commits();
  }

  /** Removes the bytes of deleted rows from an SQLite file, in the background. */
  public CompletionStage<Void> scrub() {
    return scrubber.scrub();
  }

  /** Runs a read-only transaction. */
  public <T> T read(Work<T> work) throws SQLException {
    return Statements.read(readers, work::run);
  }

  /**
   * Runs a long read, such as a full scan, during which the server may not respond for a long time.
   */
  public <T> T readAll(Work<T> work) throws SQLException {
    return read(connection -> {
      writing.backend().unlimited(connection);
      return work.run(connection);
    });
  }

  /** Evicts the pool's connections, since the pool misses that a busy connection is dead. */
  private void renew() {
    HikariPoolMXBean bean = pool.getHikariPoolMXBean();
    if (bean != null) {
      bean.softEvictConnections();
    }
  }

  @Override
  public void close() {
    space.close();
    scrubber.stop();
    if (readers != pool) {
      readers.close();
    }
    pool.close();
    scrubber.close();
    if (ownGroup != null) {
      ownGroup.close();
    }
  }
}
