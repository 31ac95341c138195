package dev.converge.replica.journal.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CachingSqliteSourceTest {
  private static final String INSERT = "INSERT INTO t VALUES (abs(?))";
  private static final String SELECT = "SELECT n FROM t ORDER BY n";

  private Connection connection;

  @BeforeEach
  void open() throws SQLException {
    connection =
        new CachingSqliteSource("jdbc:sqlite::memory:", ":memory:", new Properties())
            .getConnection();
    run("CREATE TABLE t (n INTEGER PRIMARY KEY)");
    insert(1);
    insert(2);
  }

  @AfterEach
  void close() throws SQLException {
    connection.close();
  }

  private void run(String sql) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      statement.executeUpdate();
    }
  }

  private void insert(long number) throws SQLException {
    try (PreparedStatement insert = connection.prepareStatement(INSERT)) {
      insert.setLong(1, number);
      insert.addBatch();
      assertThat(insert.executeBatch()).containsExactly(1);
    }
  }

  @Test
  void a_statement_is_reused_only_after_it_is_closed_and_then_holds_no_lock() throws SQLException {
    PreparedStatement first = connection.prepareStatement(SELECT);
    ResultSet unfinished = first.executeQuery();
    assertThat(unfinished.next()).isTrue();
    try (PreparedStatement second = connection.prepareStatement(SELECT)) {
      assertThat(second).isNotSameAs(first);
      first.close();
    }
    try (PreparedStatement third = connection.prepareStatement(SELECT)) {
      assertThat(third).isSameAs(first);
    }
    run("DROP TABLE t"); // fails while a query of the table is running
  }

  @Test
  void a_statement_works_again_after_an_error_or_an_abandoned_batch() throws SQLException {
    assertThatThrownBy(() -> insert(1)).hasMessageContaining("UNIQUE");
    insert(3);
    assertThatThrownBy(() -> insert(Long.MIN_VALUE)).hasMessageContaining("overflow");
    insert(4);
    try (PreparedStatement abandoned = connection.prepareStatement(INSERT)) {
      abandoned.setLong(1, 5);
      abandoned.addBatch();
    }
    insert(5);
  }
}
