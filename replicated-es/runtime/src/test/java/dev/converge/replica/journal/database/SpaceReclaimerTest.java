package dev.converge.replica.journal.database;

import static dev.converge.replica.journal.Samples.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.Tables;
import dev.converge.replica.journal.TestDatabase;
import java.io.File;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What was deleted leaves the disk, with no other write to bring that about. */
@Tag("integration")
class SpaceReclaimerTest {
  private static final int LARGE = 24 << 20;

  /** What SQLite calls the mode in which files are made. */
  private static final int INCREMENTAL = 2;

  @TempDir Path folder;

  private long bytes() {
    long bytes = 0;
    for (File file : folder.toFile().listFiles(File::isFile)) {
      bytes += file.length();
    }
    return bytes;
  }

  private void awaitSmall() {
    for (long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30); bytes() > LARGE / 2; ) {
      assertThat(System.nanoTime()).as("%s bytes are left", bytes()).isLessThan(end);
      LockSupport.parkNanos(1_000_000);
    }
  }

  @Test
  void of_what_ordinary_commits_of_a_journal_replace() throws Exception {
    long position = 0;
    long largest = 0;
    try (JournalDatabase database = TestDatabase.create(TestDatabase.Kind.SQLITE, folder).open()) {
      // Of checkpoints the oldest two stay, and the newest two.
      for (int size : new int[] {1, 1, LARGE, LARGE, 1, 1}) {
        await(database.saveCheckpoint("a", ++position, new byte[size]));
        largest = Math.max(largest, bytes());
      }
      assertThat(largest).isGreaterThan(2 * LARGE);
      awaitSmall();
    }
  }

  @Test
  void of_rows_deleted_from_tables() throws Exception {
    try (Tables tables =
        Tables.open(
            DatabaseAddress.sqlite(folder.resolve("t.db")),
            types -> List.of("CREATE TABLE IF NOT EXISTS \"t\" (\"body\" BLOB)"))) {
      run(tables, "INSERT INTO \"t\" VALUES (zeroblob(" + LARGE + "))");
      assertThat(bytes()).isGreaterThan(LARGE);
      run(tables, "DELETE FROM \"t\"");
      awaitSmall();
    }
  }

  @Test
  void of_nearly_all_of_a_large_file_also_after_a_kill_on_the_way() throws Exception {
    DatabaseAddress address = DatabaseAddress.sqlite(folder.resolve("t.db"));
    List<String> table = List.of("CREATE TABLE IF NOT EXISTS \"t\" (\"body\" BLOB)");
    try (Tables tables = Tables.open(address, types -> table)) {
      run(tables, "INSERT INTO \"t\" VALUES (zeroblob(" + 2 * LARGE + "))");
      run(tables, "INSERT INTO \"t\" VALUES (zeroblob(1000000))");
      run(tables, "DELETE FROM \"t\" WHERE LENGTH(\"body\") > 1000000");
      awaitSmall();
    }
    setMode("FULL");
    try (Tables tables = Tables.open(address, types -> table)) {
      run(tables, "UPDATE \"t\" SET \"body\" = zeroblob(1000001)");
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
      while (tables.read(connection -> mode(connection)) != INCREMENTAL) {
        assertThat(System.nanoTime()).isLessThan(end);
        LockSupport.parkNanos(1_000_000);
      }
    }
  }

  private void setMode(String mode) throws SQLException {
    try (Connection connection =
            DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("t.db"));
        Statement statement = connection.createStatement()) {
      assertThat(mode(connection)).isEqualTo(INCREMENTAL);
      statement.execute("PRAGMA auto_vacuum = " + mode);
    }
  }

  private static int mode(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("PRAGMA auto_vacuum")) {
      row.next();
      return row.getInt(1);
    }
  }

  private static void run(Tables tables, String sql) throws Exception {
    int rows =
        tables.write(connection -> {
          try (Statement statement = connection.createStatement()) {
            return statement.executeUpdate(sql);
          }
        });
    assertThat(rows).isEqualTo(1);
  }
}
