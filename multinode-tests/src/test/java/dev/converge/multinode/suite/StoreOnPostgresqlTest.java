package dev.converge.multinode.suite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.store.Consistency;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.internal.ReplicatedStore;
import dev.converge.node.store.internal.StoreDatabase;
import dev.converge.node.store.internal.StoreLimits;
import dev.converge.pekko.NodeClock;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.FencedException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The store's tables get another owner, or go back by some commits. */
@Tag("integration")
class StoreOnPostgresqlTest {
  private static final AtomicLong PROCESSES = new AtomicLong(1);
  private static String url = "";

  @BeforeAll
  static void createDatabase() throws SQLException {
    url = PostgresServer.newDatabase();
  }

  @BeforeEach
  void dropTables() throws SQLException {
    ask("DROP TABLE IF EXISTS store_part, store_idle, tables_owner; SELECT 0");
  }

  private static long ask(String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      boolean isResult = statement.execute(sql);
      while (!isResult && statement.getUpdateCount() >= 0) {
        isResult = statement.getMoreResults();
      }
      try (ResultSet row = statement.getResultSet()) {
        row.next();
        return row.getLong(1);
      }
    }
  }

  private static ReplicatedStore open() {
    return new ReplicatedStore(
        "n1",
        () -> PROCESSES.incrementAndGet() << 30,
        new NodeClock(() -> 1_000),
        1,
        StoreLimits.DEFAULT,
        ForkJoinPool.commonPool(),
        StoreDatabase.at(DatabaseAddress.postgresql(url, "postgres", "")));
  }

  private static void increment(ReplicatedStore store, String key) {
    store
        .update(
            Key.of(key, StoreType.PNCOUNTER),
            (counter, w) -> counter.increment(w.replica(), 1),
            Consistency.LOCAL)
        .toCompletableFuture()
        .orTimeout(30, TimeUnit.SECONDS)
        .join();
  }

  private static long count(ReplicatedStore store, String key) {
    return store
        .get(Key.of(key, StoreType.PNCOUNTER), Consistency.LOCAL)
        .toCompletableFuture()
        .join()
        .map(counter -> counter.value().longValueExact())
        .orElse(0L);
  }

  @Test
  void aProcessThatHasLostItsDatabaseTakesNothingFromItsSuccessor() {
    try (ReplicatedStore first = open()) {
      for (int i = 0; i < 30; i++) {
        increment(first, "key");
      }
      try (ReplicatedStore second = open()) {
        for (int i = 0; i < 5; i++) {
          increment(second, "key");
        }
        // Enough for the bucket to be written anew, in place of all rows that were there.
        for (int i = 0; i < 10; i++) {
          first.update(
              Key.of("key", StoreType.PNCOUNTER),
              (counter, w) -> counter.increment(w.replica(), 1),
              Consistency.LOCAL);
          LockSupport.parkNanos(1_000_000);
        }
        assertThat(first.ended().toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join())
            .isInstanceOf(FencedException.class);
      }
    }
    try (ReplicatedStore third = open()) {
      assertThat(count(third, "key")).isEqualTo(35);
    }
  }

  @Test
  void whatTheDatabaseHasLostIsSavedAgainFromMemory() throws SQLException {
    try (ReplicatedStore store = open()) {
      for (int i = 0; i < 20; i++) {
        increment(store, "key-" + i);
      }
      ask(
          "DELETE FROM store_part WHERE number > 10; UPDATE tables_owner SET commits = commits -"
              + " 10; SELECT 0");
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
      while (ask("SELECT COUNT(DISTINCT bucket) FROM store_part") < 18 && System.nanoTime() < end) {
        LockSupport.parkNanos(50_000_000);
      }
    }
    try (ReplicatedStore again = open()) {
      for (int i = 0; i < 20; i++) {
        assertThat(count(again, "key-" + i)).as("key-%s", i).isEqualTo(1);
      }
    }
  }
}
