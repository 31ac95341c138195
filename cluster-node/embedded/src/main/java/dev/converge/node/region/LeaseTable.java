package dev.converge.node.region;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * The leases of a region on one database server, timed by that server's clock. The table is in the
 * connection's current schema. The lease of a partition is on the server that stores it.
 */
public final class LeaseTable {
  /** How long a lease lasts without renewal, unless a test shortens it. */
  public static final Duration DURATION = Duration.ofSeconds(8);

  /** Identifies the advisory lock under which a region's tables are created. */
  private static final long SETUP_LOCK = 0x636f_6e76_7267_6e31L;

  private LeaseTable() {}

  /** Returns the name of a partition's lease. */
  public static String ofPartition(int number) {
    return "partition-" + number;
  }

  /** Returns the SQL expression for the time at which something expires that is renewed now. */
  public static String expiry(Duration duration) {
    return "clock_timestamp() + interval '" + duration.toMillis() + " milliseconds'";
  }

  /** Creates the table if it is missing. */
  public static void create(Connection connection) throws SQLException {
    createTable(
        connection,
        "converge_leases (name text PRIMARY KEY, owner text NOT NULL, expires timestamptz NOT NULL)");
  }

  /** Creates a table if it is missing, also when several workers try at the same time. */
  public static void createTable(Connection connection, String definition) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(
          "DO $$ BEGIN PERFORM pg_advisory_xact_lock(%s); CREATE TABLE IF NOT EXISTS %s; END $$"
              .formatted(SETUP_LOCK, definition));
    }
  }

  /** Takes a lease that is free, has expired or is already the owner's. */
  public static boolean acquire(Connection connection, String name, String owner, Duration duration)
      throws SQLException {
    return update(
            connection,
            "INSERT INTO converge_leases AS held VALUES (?, ?, "
                + expiry(duration)
                + ")"
                + " ON CONFLICT (name) DO UPDATE SET owner = excluded.owner, expires = excluded.expires"
                + " WHERE held.owner = excluded.owner OR held.expires < clock_timestamp()",
            name,
            owner)
        == 1;
  }

  /** Extends those of the named leases that the owner still has, and returns them. */
  public static Set<String> renew(
      Connection connection, Collection<String> names, String owner, Duration duration)
      throws SQLException {
    String sql =
        "UPDATE converge_leases SET expires = "
            + expiry(duration)
            + " WHERE owner = ? AND name = ANY (?) RETURNING name";
    try (PreparedStatement update = connection.prepareStatement(sql)) {
      update.setString(1, owner);
      update.setArray(2, connection.createArrayOf("text", names.toArray()));
      Set<String> renewed = new HashSet<>();
      try (ResultSet rows = update.executeQuery()) {
        while (rows.next()) {
          renewed.add(rows.getString(1));
        }
      }
      return renewed;
    }
  }

  /** Frees a lease if the owner has it. */
  public static void release(Connection connection, String name, String owner) throws SQLException {
    update(connection, "DELETE FROM converge_leases WHERE name = ? AND owner = ?", name, owner);
  }

  /**
   * Takes a lease from whoever has it, until it is released. The previous owner can use it for
   * another {@link #DURATION}.
   */
  public static void seize(Connection connection, String name, String owner) throws SQLException {
    update(
        connection,
        "INSERT INTO converge_leases VALUES (?, ?, 'infinity') ON CONFLICT (name)"
            + " DO UPDATE SET owner = excluded.owner, expires = excluded.expires",
        name,
        owner);
  }

  /** Returns who has an unexpired lease. */
  public static Optional<String> holder(Connection connection, String name) throws SQLException {
    String sql = "SELECT owner FROM converge_leases WHERE name = ? AND expires > clock_timestamp()";
    try (PreparedStatement query = connection.prepareStatement(sql)) {
      query.setString(1, name);
      try (ResultSet row = query.executeQuery()) {
        return row.next() ? Optional.of(row.getString(1)) : Optional.empty();
      }
    }
  }

  private static int update(Connection connection, String sql, String name, String owner)
      throws SQLException {
    try (PreparedStatement update = connection.prepareStatement(sql)) {
      update.setString(1, name);
      update.setString(2, owner);
      return update.executeUpdate();
    }
  }
}
