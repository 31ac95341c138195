package dev.converge.node.storage;

import dev.converge.node.region.LeaseTable;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.partition.PartitionId;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Questions that tell a region's server from its copy. They change nothing, block, and throw a
 * {@link JournalException} if a server does not respond.
 */
final class ServerProbes {
  private static final int POLL_MILLIS = 200;

  private ServerProbes() {}

  /**
   * Returns whether two addresses lead to the same schema of the same running server; empty if one
   * does not respond. A copy has the same identifiers and rows, but not the same locks.
   */
  static Optional<Boolean> isSame(DatabaseAddress one, DatabaseAddress other) {
    String lock = "SELECT 1 WHERE pg_try_advisory_xact_lock(?)";
    long key = ThreadLocalRandom.current().nextLong();
    try {
      return Optional.of(
          Sql.transaction(
              one,
              (holding, base) ->
                  !Sql.strings(holding, lock, key).isEmpty()
                      && Sql.transaction(
                          other,
                          (trying, otherBase) ->
                              base.equals(otherBase) && Sql.strings(trying, lock, key).isEmpty())));
    } catch (JournalException e) {
      return Optional.empty();
    }
  }

  /** Returns whether a schema has the journal of a region's partition. */
  static boolean holds(Connection connection, String schema, String region, PartitionId partition)
      throws SQLException {
    return Sql.hasTable(connection, schema, "event_log")
        && owners(connection, schema).contains(partition.replicaName(region));
  }

  /** Returns the name of the replica whose journal is in a schema, if there is one. */
  static List<String> owners(Connection connection, String schema) throws SQLException {
    String table = "converge_replica";
    return Sql.hasTable(connection, schema, table)
        ? Sql.strings(connection, "SELECT name FROM " + Sql.quoted(schema, table) + " WHERE own")
        : List.of();
  }

  /** Returns whether workers are running whose first database this is. */
  static boolean hasWorkers(DatabaseAddress first) {
    return isRenewed(first, "converge_workers");
  }

  /** Returns whether running workers host partitions on a server. */
  static boolean hasHosts(DatabaseAddress server) {
    return isRenewed(server, "converge_leases");
  }

  /** A recent copy has unexpired rows too, so only a renewal shows a running worker. */
  private static boolean isRenewed(DatabaseAddress server, String table) {
    String latest =
        "SELECT expires::text FROM %s WHERE isfinite(expires) AND expires > clock_timestamp()"
            .formatted(table);
    return Sql.transaction(
        server,
        (connection, schema) -> {
          // Each poll must see the latest commits, whatever the user's default isolation is.
          connection.setAutoCommit(true);
          List<String> before =
              Sql.hasTable(connection, schema, table) ? Sql.strings(connection, latest) : List.of();
          List<String> now = before;
          for (long left = LeaseTable.DURATION.toMillis();
              left > 0 && !now.isEmpty() && before.containsAll(now);
              left -= POLL_MILLIS) {
            Sql.strings(connection, "SELECT pg_sleep(?)", POLL_MILLIS / 1e3);
            now = Sql.strings(connection, latest);
          }
          connection.setAutoCommit(false);
          return !before.containsAll(now);
        });
  }
}
