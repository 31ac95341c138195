package dev.converge.node.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * A layout in a PostgreSQL table. Its partitions are schemas beside the node's own, or on the
 * servers of a region's {@link Placement}.
 */
record LayoutTable(DatabaseAddress address) implements LayoutLocation {
  private static final String TABLE = "converge_partitions";

  @Override
  public Optional<byte[]> read() {
    return Sql.transaction(
        address,
        (connection, schema) -> {
          if (!Sql.hasTable(connection, schema, TABLE)) {
            return Optional.empty();
          }
          List<String> rows = Sql.strings(connection, "SELECT layout FROM " + TABLE);
          return Optional.of((rows.isEmpty() ? "" : rows.get(0)).getBytes(UTF_8));
        });
  }

  @Override
  public void create(PartitionLayout layout, byte[] encoded) {
    Placement placement = Placement.read(address);
    for (DatabaseAddress server : placement.servers()) {
      if (!server.equals(address)) {
        Sql.transaction(
            server, (connection, _) -> createSchemas(connection, server, placement, layout));
      }
    }
    Sql.transaction(
        address,
        (connection, _) -> {
          Sql.execute(connection, "CREATE TABLE " + TABLE + " (layout TEXT NOT NULL)");
          createSchemas(connection, address, placement, layout);
          return Sql.update(
              connection, "INSERT INTO " + TABLE + " VALUES (?)", new String(encoded, UTF_8));
        });
  }

  private static DatabaseAddress createSchemas(
      Connection connection, DatabaseAddress server, Placement placement, PartitionLayout layout)
      throws SQLException {
    for (int number = 0; number < layout.count(); number++) {
      if (placement.serverOf(layout.id(number)).equals(server)) {
        Sql.createSchema(connection, Sql.schemaOf(server, layout.id(number), ""));
      }
    }
    return server;
  }

  @Override
  public void replace(byte[] encoded) {
    Sql.transaction(
        address,
        (connection, _) ->
            Sql.update(
                connection, "UPDATE " + TABLE + " SET layout = ?", new String(encoded, UTF_8)));
  }

  @Override
  public boolean hasJournal(PartitionId partition) {
    return hasJournal(Placement.read(address).serverOf(partition), partition);
  }

  static boolean hasJournal(DatabaseAddress server, PartitionId partition) {
    return Sql.transaction(
        server,
        (connection, base) ->
            Sql.hasTable(connection, Sql.schemaOf(server, partition, base), "event_log"));
  }

  @Override
  public boolean hasStore() {
    return Sql.transaction(
        address, (connection, schema) -> Sql.hasTable(connection, schema, "store_part"));
  }

  @Override
  public void requirePresent(PartitionId partition, JournalGroup group) {
    DatabaseAddress server = Placement.read(address, group).serverOf(partition);
    DatabaseAddress journal = server.ofPartition(partition);
    if (!group.hasSchema(journal)) {
      throw LayoutLocation.missing("the schema " + journal.schema() + " at " + server);
    }
  }

  @Override
  public String shown() {
    return "the table " + TABLE + " at " + address;
  }
}
