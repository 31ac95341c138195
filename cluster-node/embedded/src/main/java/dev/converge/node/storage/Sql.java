package dev.converge.node.storage;

import dev.converge.replica.journal.BaseSchema;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.journal.Servers;
import dev.converge.replica.partition.PartitionId;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Short forms of the statements with which storage on PostgreSQL is inspected and set up. */
final class Sql {
  private static final String NO_PRIVILEGE = "42501";

  private Sql() {}

  /**
   * Runs a short transaction on a connection of its own.
   *
   * @throws JournalException if it fails
   */
  static <T> T transaction(DatabaseAddress server, BaseSchema.Query<T> work) {
    try (Connection connection = Servers.connect(server)) {
      connection.setAutoCommit(false);
      T result = work.run(connection, BaseSchema.of(connection));
      connection.commit();
      return result;
    } catch (SQLException e) {
      throw failure(server, e);
    }
  }

  static JournalException failure(DatabaseAddress server, SQLException e) {
    String remedy =
        NO_PRIVILEGE.equals(e.getSQLState())
            ? "; allow the user to create tables and schemas (GRANT CREATE)"
            : "";
    return JournalGroup.cannotOpen(server, e, remedy);
  }

  /** Returns the schema of a partition on a server whose base schema is {@code base}. */
  static String schemaOf(DatabaseAddress server, PartitionId partition, String base) {
    return partition.isWhole()
        ? base
        : Objects.requireNonNull(server.ofPartition(partition).schema());
  }

  static String quoted(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  static String quoted(String schema, String table) {
    return quoted(schema) + "." + quoted(table);
  }

  static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  static int update(Connection connection, String sql, Object... values) throws SQLException {
    try (PreparedStatement update = connection.prepareStatement(sql)) {
      bind(update, values);
      return update.executeUpdate();
    }
  }

  /** Returns the first column of each row. */
  static List<String> strings(Connection connection, String sql, Object... values)
      throws SQLException {
    try (PreparedStatement query = connection.prepareStatement(sql)) {
      bind(query, values);
      List<String> found = new ArrayList<>();
      try (ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          found.add(rows.getString(1));
        }
      }
      return found;
    }
  }

  private static void bind(PreparedStatement statement, Object[] values) throws SQLException {
    for (int i = 0; i < values.length; i++) {
      statement.setObject(i + 1, values[i]);
    }
  }

  static boolean hasSchema(Connection connection, String schema) throws SQLException {
    String sql = "SELECT 1 FROM pg_catalog.pg_namespace WHERE nspname = ?";
    return !strings(connection, sql, schema).isEmpty();
  }

  static boolean hasTable(Connection connection, String schema, String table) throws SQLException {
    String sql = "SELECT 1 FROM pg_catalog.pg_tables WHERE schemaname = ? AND tablename = ?";
    return !strings(connection, sql, schema, table).isEmpty();
  }

  /** Creates a missing schema. IF NOT EXISTS would need the privilege even if it exists. */
  static void createSchema(Connection connection, String schema) throws SQLException {
    if (!hasSchema(connection, schema)) {
      execute(connection, "CREATE SCHEMA " + quoted(schema));
    }
  }
}
