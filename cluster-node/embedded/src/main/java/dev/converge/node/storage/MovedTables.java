package dev.converge.node.storage;

import dev.converge.node.region.LeaseTable;
import dev.converge.replica.journal.BaseSchema;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.Servers;
import dev.converge.replica.membership.loss.CopiedJournal;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.postgres.SessionLimits;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** A connection to one server of a move, and the partition's tables there. Not thread-safe. */
final class MovedTables implements AutoCloseable {
  private final Connection connection;
  private final PartitionId partition;
  private final String base;
  private final String schema;

  private MovedTables(Connection connection, DatabaseAddress server, PartitionId partition)
      throws SQLException {
    this.connection = connection;
    this.partition = partition;
    this.base = BaseSchema.of(connection);
    this.schema = Sql.schemaOf(server, partition, base);
  }

  static MovedTables at(DatabaseAddress server, PartitionId partition) {
    try {
      Connection connection =
          Servers.connect(server, SessionLimits.ofLongWork(Duration.ofMinutes(1)));
      try {
        return new MovedTables(connection, server, partition);
      } catch (SQLException | RuntimeException e) {
        connection.close();
        throw e;
      }
    } catch (SQLException e) {
      throw Sql.failure(server, e);
    }
  }

  /** Returns the connection, which commits each statement. */
  Connection connection() {
    return connection;
  }

  String schema() {
    return schema;
  }

  String lease() {
    return LeaseTable.ofPartition(partition.number());
  }

  /** Returns the partition's tables in a schema. A single partition shares it with others. */
  List<String> tablesIn(String name) throws SQLException {
    List<String> journal = BaseSchema.journalTables();
    String sql = "SELECT tablename FROM pg_catalog.pg_tables WHERE schemaname = ? ORDER BY 1";
    return Sql.strings(connection, sql, name).stream()
        .filter(table ->
            !partition.isWhole()
                || journal.contains(table)
                || table.startsWith("store_")
                || table.equals("tables_owner"))
        .toList();
  }

  /** Returns whether the tables are neither in their place nor fenced in {@code aside}. */
  boolean isDropped(String aside) throws SQLException {
    return tablesIn(schema).isEmpty() && tablesIn(aside).isEmpty();
  }

  /** Returns whether former incarnations have tables whose writes are not yet recovered. */
  boolean hasAttic() throws SQLException {
    String sql = "SELECT 1 FROM pg_catalog.pg_namespace WHERE starts_with(nspname, ?)";
    return !Sql.strings(connection, sql, schema + "_attic_").isEmpty();
  }

  /** Returns whether another URL leads to the same place. Advisory locks are per database. */
  boolean isSameAs(MovedTables other) throws SQLException {
    String sql = "SELECT 1 WHERE pg_try_advisory_xact_lock(?)";
    long key = ThreadLocalRandom.current().nextLong();
    connection.setAutoCommit(false);
    boolean isSame =
        base.equals(other.base)
            && !Sql.strings(connection, sql, key).isEmpty()
            && Sql.strings(other.connection, sql, key).isEmpty();
    connection.setAutoCommit(true);
    return isSame;
  }

  /**
   * Moves the tables to another schema, after the transactions that use them. No process can read
   * or write them afterwards, however long it was paused. Does nothing if that was done before.
   */
  void fence(String aside) throws SQLException {
    if (Sql.hasSchema(connection, aside)) {
      return;
    }
    String timeline = BaseSchema.timeline(connection);
    connection.setAutoCommit(false);
    if (hasAttic()) {
      throw new SQLException("the partition has begun to recover writes of a former incarnation");
    }
    if (Sql.hasTable(connection, schema, "converge_state")) {
      // Commits lock this table first.
      Sql.execute(connection, "LOCK TABLE " + Sql.quoted(schema, "log_head"));
      markCopied(timeline);
    }
    relocate(schema, aside);
    if (!partition.isWhole()) {
      Sql.execute(connection, "DROP SCHEMA " + Sql.quoted(schema));
    }
    connection.setAutoCommit(true);
  }

  private void markCopied(@Nullable String timeline) throws SQLException {
    String states = Sql.quoted(schema, "converge_state");
    try (PreparedStatement query =
        connection.prepareStatement("SELECT content FROM " + states + " WHERE name = ?")) {
      query.setString(1, CopiedJournal.STATE);
      try (ResultSet row = query.executeQuery()) {
        if (row.next()) {
          Sql.update(
              connection,
              "UPDATE " + states + " SET content = ? WHERE name = ?",
              CopiedJournal.state(row.getBytes(1), timeline),
              CopiedJournal.STATE);
        }
      }
    }
  }

  /** Reverts {@link #fence}, if it was done. */
  void unfence(String aside) throws SQLException {
    if (Sql.hasSchema(connection, aside)) {
      connection.setAutoCommit(false);
      relocate(aside, schema);
      Sql.execute(connection, "DROP SCHEMA " + Sql.quoted(aside));
      connection.setAutoCommit(true);
    }
  }

  private void relocate(String from, String to) throws SQLException {
    Sql.createSchema(connection, to);
    for (String table : tablesIn(from)) {
      Sql.execute(
          connection, "ALTER TABLE " + Sql.quoted(from, table) + " SET SCHEMA " + Sql.quoted(to));
    }
  }

  /**
   * Copies and verifies the fenced tables of another server, all or none. A copy that an earlier
   * attempt has committed is only verified.
   */
  void copy(MovedTables source, String aside) throws SQLException {
    List<String> tables = source.tablesIn(aside);
    boolean isCopied = !tablesIn(schema).isEmpty();
    source.begin(aside);
    begin(schema);
    Sql.createSchema(connection, schema);
    for (String table : tables) {
      TableCopy copy = new TableCopy(source.connection, connection, table);
      if (!isCopied) {
        copy.run();
      }
      copy.verify();
    }
    connection.setAutoCommit(true);
    source.connection.setAutoCommit(true);
  }

  private void begin(String searchPath) throws SQLException {
    connection.setAutoCommit(false);
    Sql.execute(connection, "SET LOCAL search_path = " + Sql.quoted(searchPath));
    Sql.execute(connection, "SET LOCAL idle_in_transaction_session_timeout = 0");
  }

  /** Closes the connection, and so rolls back an unfinished step. */
  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
