package dev.converge.node.storage;

import dev.converge.node.region.LeaseTable;
import dev.converge.replica.journal.DatabaseAddress;
import java.util.List;

/**
 * The table of partitions that an operator has moved to servers outside the configuration. Each row
 * has the address that the first database had then, so it does not apply in a copy of that
 * database.
 */
final class UnlistedServers {
  private static final String TABLE = "converge_unlisted";

  private UnlistedServers() {}

  static void add(DatabaseAddress first, int partition, String url) {
    Sql.transaction(
        first,
        (connection, _) -> {
          LeaseTable.createTable(
              connection,
              TABLE
                  + " (partition integer, server text, first_server text,"
                  + " PRIMARY KEY (partition, server, first_server))");
          return Sql.update(
              connection,
              "INSERT INTO " + TABLE + " VALUES (?, ?, ?) ON CONFLICT DO NOTHING",
              partition,
              url,
              ServerUrl.shown(first.url()));
        });
  }

  static boolean contains(DatabaseAddress first, int partition, String url) {
    String sql = "SELECT first_server FROM " + TABLE + " WHERE partition = ? AND server = ?";
    List<String> firsts =
        Sql.transaction(
            first,
            (connection, schema) ->
                Sql.hasTable(connection, schema, TABLE)
                    ? Sql.strings(connection, sql, partition, url)
                    : List.of());
    return firsts.stream().anyMatch(then -> ServerUrl.overlaps(then, first.url()));
  }
}
