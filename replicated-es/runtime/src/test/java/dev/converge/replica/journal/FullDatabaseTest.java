package dev.converge.replica.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.converge.replica.journal.database.SqliteBackend;
import dev.converge.replica.journal.database.WriteAccess;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** SQLite at its limit of pages fails as on a full disk, and rolls back by itself. */
class FullDatabaseTest {
  private static int run(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
      return statement.getUpdateCount();
    }
  }

  @Test
  void theCauseIsReportedAndTheNextTransactionIsStillAtomic(@TempDir Path folder) throws Exception {
    try (var pool = new HikariDataSource(DatabaseAddress.sqlite(folder.resolve("db")).writers())) {
      WriteAccess writing = new WriteAccess(SqliteBackend.INSTANCE.newLock(false), pool);
      writing.transaction(it -> run(it, "CREATE TABLE t (v BLOB)"));
      writing.transaction(it -> run(it, "PRAGMA max_page_count = 10"));

      assertThatThrownBy(
              () -> writing.transaction(it -> run(it, "INSERT INTO t VALUES (zeroblob(1000000))")))
          .hasMessageContaining("disk is full")
          .matches(error -> CommitFailure.of(error).isDiskFull());

      assertThatThrownBy(() ->
              writing.transaction(
                  it -> run(it, "INSERT INTO t VALUES (1)") + run(it, "DELETE FROM missing")))
          .hasMessageContaining("missing");
      int left = writing.transaction(it -> run(it, "DELETE FROM t"));
      assertThat(left).isZero();
    }
  }
}
