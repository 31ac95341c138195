package dev.converge.sharding;

import dev.converge.node.region.LeaseTable;
import dev.converge.node.region.ServerConnection;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.Servers;
import dev.converge.replica.logging.Loggers;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.slf4j.Logger;

/**
 * The table in which a region's workers find each other. Each renews its row, which expires like a
 * lease. Thread-safe; every method blocks on the database.
 */
final class WorkerRegistry implements AutoCloseable {
  private static final Logger LOG = Loggers.of(WorkerRegistry.class);

  // A crashed worker's successor has its address, and need not wait for the row to expire.
  private static final String RENEW =
      """
      INSERT INTO converge_workers AS old
      VALUES (?, ?, ?, ?, clock_timestamp(), %s)
      ON CONFLICT (name) DO UPDATE SET run = excluded.run, address = excluded.address,
        is_member = excluded.is_member, expires = excluded.expires,
        since = CASE WHEN old.is_member AND old.run = excluded.run AND old.expires > clock_timestamp()
          THEN old.since ELSE excluded.since END
      WHERE old.run = excluded.run OR old.address = excluded.address OR old.expires < clock_timestamp()
      """;

  private static final String MEMBERS =
      "SELECT address FROM converge_workers WHERE is_member AND expires > clock_timestamp()"
          + " ORDER BY since, name";

  private static final String RENEWALS =
      "SELECT sum(extract(epoch FROM expires) * 1000)::bigint FROM converge_workers WHERE is_member";

  private final String worker;
  private final String renewal;
  private final String run = UUID.randomUUID().toString();
  private final ServerConnection connection;

  WorkerRegistry(String worker, DatabaseAddress first, Duration lease) {
    this.worker = worker;
    this.renewal = RENEW.formatted(LeaseTable.expiry(lease));
    this.connection = new ServerConnection(Servers.named(first, worker));
  }

  /** Creates the table if it is missing, and deletes the rows of workers that are long gone. */
  void prepare() throws SQLException {
    connection.use(it -> {
      LeaseTable.createTable(
          it,
          "converge_workers (name text PRIMARY KEY, run text NOT NULL, address text NOT NULL,"
              + " is_member boolean NOT NULL, since timestamptz NOT NULL, expires timestamptz NOT NULL)");
      return update(
          it, "DELETE FROM converge_workers WHERE expires < clock_timestamp() - interval '1 hour'");
    });
  }

  /** Renews this worker's row; returns false if a running worker has the same name. */
  boolean renew(String address, boolean isMember) throws SQLException {
    return connection.use(it -> update(it, renewal, worker, run, address, isMember)) == 1;
  }

  /**
   * Returns the addresses of the workers that are members of a cluster, the longest-serving first.
   */
  List<String> members() throws SQLException {
    return connection.use(it -> {
      try (PreparedStatement query = it.prepareStatement(MEMBERS);
          ResultSet rows = query.executeQuery()) {
        List<String> addresses = new ArrayList<>();
        while (rows.next()) {
          addresses.add(rows.getString(1));
        }
        return addresses;
      }
    });
  }

  /**
   * Returns a number that grows whenever a member renews its row; 0 if no member has a row, not
   * even an expired one.
   */
  long renewals() throws SQLException {
    return connection.use(it -> {
      try (PreparedStatement query = it.prepareStatement(RENEWALS);
          ResultSet rows = query.executeQuery()) {
        return rows.next() ? rows.getLong(1) : 0;
      }
    });
  }

  private static int update(Connection connection, String sql, Object... values)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      return statement.executeUpdate();
    }
  }

  /** Deletes this worker's row; if that fails, it expires. */
  void withdraw() {
    try {
      connection.use(
          it -> update(it, "DELETE FROM converge_workers WHERE name = ? AND run = ?", worker, run));
    } catch (SQLException e) {
      LOG.debug("cannot delete the registration of {}", worker, e);
    }
  }

  @Override
  public void close() {
    connection.close();
  }
}
