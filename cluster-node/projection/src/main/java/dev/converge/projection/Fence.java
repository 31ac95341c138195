package dev.converge.projection;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.UUID;
import java.util.concurrent.Callable;

/**
 * A fencing token for each projection, stored in the read model's database.
 *
 * <p>Pekko stores an offset without comparing it with the previous one, so two runners would both
 * apply the same changes. A cluster singleton does not rule that out: a paused process, or the
 * minority of a network partition, keeps running for a while. A runner therefore {@linkplain #claim
 * claims} the projection before it reads the offset, and {@linkplain #require checks} its token in
 * every transaction. Both lock the same row, so a transaction of the previous runner either commits
 * before the offset is read, or fails.
 *
 * <p>Thread-safe; blocks on the database.
 */
final class Fence {
  private static final String CREATE =
      "CREATE TABLE IF NOT EXISTS converge_projection_runner"
          + " (projection_id VARCHAR(255) NOT NULL PRIMARY KEY, runner VARCHAR(36) NOT NULL)";
  private static final String REPLACE =
      "UPDATE converge_projection_runner SET runner = ? WHERE projection_id = ?";
  private static final String INSERT =
      "INSERT INTO converge_projection_runner (runner, projection_id) VALUES (?, ?)";
  private static final String CONFIRM = REPLACE + " AND runner = ?";

  private final String projection;
  private final Callable<Connection> connections;

  private interface Transaction {
    void run(Connection connection) throws SQLException;
  }

  Fence(String projection, Callable<Connection> connections) {
    this.projection = projection;
    this.connections = connections;
  }

  void createTable() {
    commit(connection -> update(connection, CREATE));
  }

  /** Fails unless the table exists and may be written. */
  void requireTable() {
    commit(connection -> update(connection, CONFIRM, "", projection, ""));
  }

  /** Takes the projection over from any other runner, and returns the new token. */
  String claim() {
    String token = UUID.randomUUID().toString();
    commit(connection -> {
      if (update(connection, REPLACE, token, projection) == 0) {
        update(connection, INSERT, token, projection);
      }
    });
    return token;
  }

  /**
   * Keeps other runners from claiming the projection until the caller's transaction ends.
   *
   * @throws IllegalStateException if one has claimed it since this token was issued
   */
  void require(Connection connection, String token) throws SQLException {
    if (update(connection, CONFIRM, token, projection, token) == 0) {
      throw new IllegalStateException(
          "another runner has taken over projection "
              + projection
              + "; this one restarts from the stored offset");
    }
  }

  private void commit(Transaction transaction) {
    try (Connection connection = Session.open(connections).connection()) {
      try {
        transaction.run(connection);
        connection.commit();
      } catch (SQLException e) {
        connection.rollback();
        throw e;
      }
    } catch (SQLException e) {
      throw new IllegalStateException(
          "projection " + projection + " cannot write the table converge_projection_runner: " + e,
          e);
    }
  }

  private static int update(Connection connection, String sql, String... values)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setString(i + 1, values[i]);
      }
      return statement.executeUpdate();
    }
  }
}
