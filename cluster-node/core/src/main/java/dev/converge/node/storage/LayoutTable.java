package dev.converge.node.storage;

import dev.converge.pekko.journal.DatabaseAddress;
import dev.converge.pekko.journal.JournalGroup;
import dev.converge.pekko.partition.PartitionId;
import dev.converge.pekko.partition.PartitionLayout;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.Optional;

/** A layout in a PostgreSQL table, whose partitions are schemas beside the node's own. */
record LayoutTable(DatabaseAddress address) implements LayoutLocation {
  private static final String TABLE = "converge_partitions";
  private static final String NO_PRIVILEGE = "42501";
  private static final int TIMEOUT_MILLIS = 15_000;

  private interface Work<T> {
    T run(Connection connection, String schema) throws SQLException;
  }

  @Override
  public Optional<byte[]> read() {
    return transaction(
        (connection, schema) -> {
          if (!hasTable(connection, schema, TABLE)) {
            return Optional.empty();
          }
          try (Statement statement = connection.createStatement();
              ResultSet row = statement.executeQuery("SELECT layout FROM " + TABLE)) {
            String text = row.next() ? row.getString(1) : "";
            return Optional.of(text.getBytes(StandardCharsets.UTF_8));
          }
        });
  }

  @Override
  public void create(PartitionLayout layout, byte[] encoded) {
    transaction(
        (connection, schema) -> {
          try (Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE " + TABLE + " (layout TEXT NOT NULL)");
            for (int number = 0; number < layout.count(); number++) {
              String name = schemaOf(layout.id(number), schema);
              // IF NOT EXISTS would need the privilege even if an administrator has created it.
              if (!hasSchema(connection, name)) {
                statement.execute("CREATE SCHEMA \"" + name.replace("\"", "\"\"") + '"');
              }
            }
          }
          try (PreparedStatement insert =
              connection.prepareStatement("INSERT INTO " + TABLE + " VALUES (?)")) {
            insert.setString(1, new String(encoded, StandardCharsets.UTF_8));
            return insert.executeUpdate();
          }
        });
  }

  @Override
  public void replace(byte[] encoded) {
    transaction(
        (connection, schema) -> {
          try (PreparedStatement update =
              connection.prepareStatement("UPDATE " + TABLE + " SET layout = ?")) {
            update.setString(1, new String(encoded, StandardCharsets.UTF_8));
            return update.executeUpdate();
          }
        });
  }

  @Override
  public boolean hasJournal(PartitionId partition) {
    return transaction(
        (connection, schema) -> hasTable(connection, schemaOf(partition, schema), "event_log"));
  }

  @Override
  public boolean hasStore() {
    return transaction((connection, schema) -> hasTable(connection, schema, "store_part"));
  }

  @Override
  public void requirePresent(PartitionId partition, JournalGroup group) {
    DatabaseAddress journal = address.ofPartition(partition);
    if (!group.hasSchema(journal)) {
      throw LayoutLocation.missing("the schema " + journal.schema() + " at " + address);
    }
  }

  @Override
  public String shown() {
    return "the table " + TABLE + " at " + address;
  }

  private String schemaOf(PartitionId partition, String root) {
    return partition.isWhole()
        ? root
        : Objects.requireNonNull(address.ofPartition(partition).schema());
  }

  private static boolean hasSchema(Connection connection, String schema) throws SQLException {
    return exists(connection, "pg_catalog.pg_namespace WHERE nspname = ?", schema);
  }

  private static boolean hasTable(Connection connection, String schema, String table)
      throws SQLException {
    return exists(
        connection, "pg_catalog.pg_tables WHERE schemaname = ? AND tablename = ?", schema, table);
  }

  private static boolean exists(Connection connection, String from, String... values)
      throws SQLException {
    try (PreparedStatement query = connection.prepareStatement("SELECT 1 FROM " + from)) {
      for (int i = 0; i < values.length; i++) {
        query.setString(i + 1, values[i]);
      }
      try (ResultSet rows = query.executeQuery()) {
        return rows.next();
      }
    }
  }

  private <T> T transaction(Work<T> work) {
    try (Connection connection = address.connect()) {
      connection.setNetworkTimeout(Runnable::run, TIMEOUT_MILLIS);
      connection.setAutoCommit(false);
      String schema = connection.getSchema();
      if (schema == null) {
        throw new SQLException("the connection's search_path contains no existing schema");
      }
      T result = work.run(connection, schema);
      connection.commit();
      return result;
    } catch (SQLException e) {
      String remedy =
          NO_PRIVILEGE.equals(e.getSQLState())
              ? "; allow the user to create tables and schemas (GRANT CREATE)"
              : "";
      throw JournalGroup.cannotOpen(address, e, remedy);
    }
  }
}
