package dev.converge.replica.journal;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import dev.converge.replica.threads.PauseWatch;
import dev.converge.replica.threads.ThreadScheduler;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The connection pools of one file or one server, and the committers that write through them.
 * Thread-safe.
 *
 * @param address the address that the pools connect to
 * @param writers separate from {@code readers}, so that reads cannot delay commits
 * @param pauses null for a file, which no other process takes over while this one has it open
 */
record JournalPools(
    DatabaseAddress address,
    HikariDataSource readers,
    HikariDataSource writers,
    Committers committers,
    @Nullable PauseWatch pauses)
    implements AutoCloseable {

  static JournalPools ofFile(
      DatabaseAddress address, int partitions, ThreadScheduler timers, Committers committers) {
    HikariDataSource readers = address.start(address.readers(), partitions, timers);
    return new JournalPools(
        address, readers, writers(address, partitions, timers, readers), committers, null);
  }

  static JournalPools ofServer(
      DatabaseAddress first,
      String client,
      int partitions,
      ThreadScheduler timers,
      LongSupplier nanos) {
    DatabaseAddress address = first.schema() == null ? first : first.withoutSchema();
    DatabaseAddress named = Servers.named(address, client);
    HikariDataSource readers = named.start(named.readers(), partitions, timers);
    HikariDataSource writers = writers(named, partitions, timers, readers);
    return new JournalPools(
        address,
        readers,
        writers,
        new Committers(partitions > 1 ? new SharedTransaction(writers) : null),
        PauseWatch.start(address.idleLimit(), nanos, timers));
  }

  /** Starts the pool for writing, and closes {@code readers} if that fails. */
  private static HikariDataSource writers(
      DatabaseAddress address, int partitions, ThreadScheduler timers, HikariDataSource readers) {
    try {
      HikariConfig config = address.writers();
      if (partitions > 1) {
        address.backend().configureSharedCommits(config);
      }
      return address.start(config, partitions, timers);
    } catch (RuntimeException e) {
      readers.close();
      throw e;
    }
  }

  /** Returns whether these connections reach the tables of a journal on a server. */
  boolean serves(DatabaseAddress journal) {
    return journal.schema() == null
        ? address.equals(journal)
        : address.withoutSchema().equals(journal.withoutSchema());
  }

  Stream<JournalGroup.PoolUse> use() {
    return Stream.of(use("readers", readers), use("writers", writers));
  }

  private JournalGroup.PoolUse use(String name, HikariDataSource pool) {
    HikariPoolMXBean bean = pool.getHikariPoolMXBean();
    return new JournalGroup.PoolUse(
        address.toString(),
        name,
        bean.getTotalConnections(),
        bean.getActiveConnections(),
        pool.getMaximumPoolSize(),
        bean.getThreadsAwaitingConnection());
  }

  /** Closes the connections. */
  @Override
  public void close() {
    writers.close();
    readers.close();
  }
}
