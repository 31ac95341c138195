package dev.converge.replica.journal.database;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariConfig;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How SQLite is told to commit. */
class WriteLockTest {
  @ParameterizedTest
  @CsvSource({"false, false, 1", "false, true, 2", "true, false, 2", "true, true, 2"})
  void sqlite_waits_for_the_disk_when_the_transaction_or_a_setting_says_so(
      boolean isFlushed, boolean isForced, int synchronous) throws Exception {
    WriteLock writer = SqliteBackend.INSTANCE.newLock(isFlushed);
    try (Connection connection = DriverManager.getConnection("jdbc:sqlite::memory:");
        WriteLock.Turn turn = writer.take()) {
      turn.begin(connection, isForced);
      try (Statement statement = connection.createStatement();
          ResultSet row = statement.executeQuery("PRAGMA synchronous")) {
        assertThat(row.getInt(1)).isEqualTo(synchronous);
      }
      turn.commit(connection);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void every_connection_flushes_the_cache_of_the_drive(boolean isFlushed, @TempDir Path folder)
      throws Exception {
    String url = SqliteBackend.url(folder.resolve("journal.db"));
    HikariConfig pool = new HikariConfig();
    pool.setJdbcUrl(url);
    SqliteBackend.INSTANCE.configure(pool, Duration.ofSeconds(1), isFlushed);
    try (Connection pooled = pool.getDataSource().getConnection();
        Connection single = SqliteBackend.INSTANCE.connect(url, "", "")) {
      for (Connection connection : List.of(pooled, single)) {
        try (Statement statement = connection.createStatement();
            ResultSet row = statement.executeQuery("PRAGMA fullfsync")) {
          assertThat(row.getInt(1)).isOne();
        }
      }
    }
  }
}
