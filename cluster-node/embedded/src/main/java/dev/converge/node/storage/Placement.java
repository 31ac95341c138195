package dev.converge.node.storage;

import dev.converge.replica.journal.BaseSchema;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.partition.PartitionId;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The table in a region's first database that says which server stores each partition.
 *
 * @param urls without credentials, by partition; {@link #FIRST} stands for the first database, so
 *     that its address can change. Empty if the database is not a region's
 */
record Placement(DatabaseAddress first, List<String> urls) {
  static final String TABLE = "converge_placement";
  static final String FIRST = "";

  static Placement read(DatabaseAddress first) {
    return Sql.transaction(first, (connection, schema) -> read(first, connection, schema));
  }

  static Placement read(DatabaseAddress first, JournalGroup group) {
    return BaseSchema.read(first, group, (connection, schema) -> read(first, connection, schema));
  }

  static Placement read(DatabaseAddress first, Connection connection, String schema)
      throws SQLException {
    String sql = "SELECT server FROM " + Sql.quoted(schema, TABLE) + " ORDER BY partition";
    return new Placement(
        first, Sql.hasTable(connection, schema, TABLE) ? Sql.strings(connection, sql) : List.of());
  }

  /** Deals the partitions to the servers in turn. */
  static Placement even(DatabaseAddress first, List<String> databases, int count) {
    return new Placement(
        first,
        IntStream.range(0, count)
            .map(number -> number % databases.size())
            .mapToObj(index -> index == 0 ? FIRST : ServerUrl.stored(databases.get(index)))
            .toList());
  }

  boolean exists() {
    return !urls.isEmpty();
  }

  /** Returns whether a node that is not a worker would find all of the data. */
  boolean isPlain() {
    return urls.isEmpty() || urls.equals(List.of(FIRST));
  }

  /** Returns a partition's server; the first for the root journal of several partitions. */
  DatabaseAddress serverOf(PartitionId partition) {
    return partition.count() == urls.size() ? at(urls.get(partition.number())) : first;
  }

  DatabaseAddress at(String url) {
    return url.equals(FIRST) ? first : ServerUrl.address(url, first);
  }

  /** Returns the partitions that are stored under one of the {@link #urls}. */
  List<Integer> partitionsAt(String url) {
    return IntStream.range(0, urls.size()).filter(it -> urls.get(it).equals(url)).boxed().toList();
  }

  /** Returns the servers that store partitions. */
  List<DatabaseAddress> servers() {
    return urls.stream().distinct().map(this::at).toList();
  }

  /** Creates the table, in the transaction of a connection to the first database. */
  void create(Connection connection) throws SQLException {
    Sql.execute(
        connection,
        "CREATE TABLE "
            + TABLE
            + " (partition integer PRIMARY KEY, server text NOT NULL, moving_to text,"
            + " fenced_schema text)");
    for (int number = 0; number < urls.size(); number++) {
      Sql.update(connection, "INSERT INTO " + TABLE + " VALUES (?, ?)", number, urls.get(number));
    }
  }
}
