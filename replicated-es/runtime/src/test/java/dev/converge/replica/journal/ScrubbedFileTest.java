package dev.converge.replica.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.replica.journal.database.Statements;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Deleted rows leave an SQLite file that is in use, and all others stay intact. */
@Tag("integration")
class ScrubbedFileTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final List<String> TABLES = List.of("by_row", "by_key");
  private static final List<String> DDL =
      List.of(
          "CREATE TABLE IF NOT EXISTS by_row (id INTEGER PRIMARY KEY, body TEXT)",
          "CREATE TABLE IF NOT EXISTS by_key (id INT PRIMARY KEY, body TEXT) WITHOUT ROWID");

  @TempDir Path folder;
  private final Random random = new Random(8);
  private final Map<Integer, String> kept = new HashMap<>();

  /** Returns how often a text occurs in the files of the database in {@code folder}. */
  static long hits(Path folder, String text) throws IOException {
    long hits = 0;
    for (String name : List.of("journal.db", "journal.db-wal")) {
      Path file = folder.resolve(name);
      String bytes = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
      hits += Pattern.compile(text).matcher(bytes).results().count();
    }
    return hits;
  }

  private DatabaseAddress address() {
    return new DatabaseFile(folder, "journal").address(false);
  }

  /** Inserts rows of many sizes, of which those with an odd id are secret. */
  private int insert(Connection connection, int from, int count) throws SQLException {
    for (int id = from; id < from + count; id++) {
      int words = 1 + random.nextInt(random.nextInt(10) == 0 ? 2_500 : 120);
      String body = (id % 2 == 1 ? "secret" : "kept" + id).repeat(words);
      int key = id * 7_919 % 1_000_003 * 2 + id % 2;
      for (String table : TABLES) {
        Statements.update(connection, "INSERT INTO " + table + " VALUES (?, ?)", key, body);
      }
      if (id % 2 == 0) {
        kept.put(key, body);
      }
    }
    return count;
  }

  private static int deleteSecrets(Connection connection) throws SQLException {
    for (String table : TABLES) {
      Statements.update(connection, "DELETE FROM " + table + " WHERE id % 2 = 1");
    }
    return 0;
  }

  private void assertIntact(Tables tables) throws SQLException {
    tables.read(connection -> {
      try (Statement statement = connection.createStatement()) {
        try (ResultSet check = statement.executeQuery("PRAGMA integrity_check")) {
          assertThat(check.getString(1)).isEqualTo("ok");
        }
        for (String table : TABLES) {
          Map<Integer, String> found = new HashMap<>();
          try (ResultSet rows = statement.executeQuery("SELECT id, body FROM " + table)) {
            while (rows.next()) {
              found.put(rows.getInt(1), rows.getString(2));
            }
          }
          assertThat(found.equals(kept)).as("%s has the rows that were kept", table).isTrue();
        }
      }
      return true;
    });
  }

  @Test
  void what_secure_delete_leaves_in_rearranged_pages_goes_while_others_write() throws Exception {
    try (Tables tables = Tables.open(address(), types -> DDL)) {
      tables.write(connection -> insert(connection, 0, 8_000));
      tables.write(ScrubbedFileTest::deleteSecrets);
      CompletableFuture<Void> done = tables.scrub().toCompletableFuture();
      AtomicInteger ids = new AtomicInteger(8_000);
      await()
          .atMost(LIMIT)
          .pollInSameThread()
          .pollInterval(Duration.ofMillis(5))
          .until(() -> tables.write(c -> insert(c, ids.getAndAdd(2), 1)) > 0 && done.isDone());

      assertThat(Files.size(address().file())).as("several chunks").isGreaterThan(10 << 20);
      assertThat(hits(folder, "secret")).isZero();
      assertIntact(tables);
    }
  }

  /** Earlier releases wrote without secure_delete; an import by the shell has no pointer map. */
  @ParameterizedTest
  @CsvSource({"INCREMENTAL, 4096", "INCREMENTAL, 1024", "NONE, 4096"})
  void what_was_deleted_without_secure_delete_goes(String autoVacuum, int pageBytes)
      throws Exception {
    try (Connection old = DriverManager.getConnection(address().url());
        Statement statement = old.createStatement()) {
      statement.execute("PRAGMA page_size = " + pageBytes);
      statement.execute("PRAGMA auto_vacuum = " + autoVacuum);
      statement.execute("PRAGMA secure_delete = false");
      for (String ddl : DDL) {
        statement.execute(ddl);
      }
      old.setAutoCommit(false);
      for (int round = 0; round < 3; round++) {
        insert(old, 500 * round, 500);
        deleteSecrets(old);
      }
      old.commit();
    }
    assertThat(hits(folder, "secret")).isPositive();
    try (Tables tables = Tables.open(address(), types -> DDL)) {
      assertIntact(tables); // fills the writer's cache with the pages as they are
      assertThat(tables.scrub()).succeedsWithin(LIMIT);
      assertThat(hits(folder, "secret")).isZero();

      for (int id = 2_000; id < 2_200; id += 2) {
        int next = id;
        tables.write(connection -> insert(connection, next, 1));
      }
      assertThat(hits(folder, "secret")).as("nothing comes back from a cache").isZero();
      assertIntact(tables);
    }
  }

  @Test
  void a_reader_of_an_older_snapshot_keeps_its_rows_and_delays_the_end() throws Exception {
    try (Tables tables = Tables.open(address(), types -> DDL);
        Connection reader = DriverManager.getConnection(address().url());
        Statement statement = reader.createStatement()) {
      tables.write(connection -> insert(connection, 0, 200));
      reader.setAutoCommit(false);
      String count =
          "SELECT count(*) FROM by_row WHERE body LIKE 'secret%secret' OR body = 'secret'";
      assertThat(statement.executeQuery(count).getInt(1)).isEqualTo(100);
      tables.write(ScrubbedFileTest::deleteSecrets);
      CompletableFuture<Void> done = tables.scrub().toCompletableFuture();

      await().during(Duration.ofMillis(500)).until(() -> !done.isDone());
      assertThat(statement.executeQuery(count).getInt(1)).isEqualTo(100);
      statement.execute("SELECT 1");
      reader.rollback();

      assertThat(done).succeedsWithin(LIMIT);
      assertThat(hits(folder, "secret")).isZero();
    }
  }
}
