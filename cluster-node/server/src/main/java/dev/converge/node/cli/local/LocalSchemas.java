package dev.converge.node.cli.local;

import dev.converge.node.lifecycle.StartupException;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.Servers;
import dev.converge.replica.postgres.SessionLimits;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/**
 * The PostgreSQL schemas of a local cluster. Immutable.
 *
 * @param owner the word for what has a schema, for messages
 * @param pattern a regular expression for the names in a cluster of any size
 */
record LocalSchemas(String owner, List<String> names, String pattern) {
  /** The suffixes of partitions and former incarnations. */
  private static final String SUFFIXES = "(_p[0-9]+|_actors)?(_(attic|done|moved)_[0-9]+)?";

  /**
   * Creates the schemas that are missing.
   *
   * @param fresh whether to drop those of this or an earlier, larger cluster first
   * @param remedy the sentence that ends an error
   */
  void prepare(DatabaseAddress address, boolean fresh, String remedy) throws StartupException {
    // A node that still runs holds locks on its tables.
    SessionLimits limits = SessionLimits.ofLongWork(address.patience());
    try (Connection connection = Servers.connect(address, limits);
        Statement statement = connection.createStatement()) {
      if (fresh) {
        // One by one: a single transaction would run out of locks with many partitions.
        for (String schema : existing(connection)) {
          statement.execute("DROP SCHEMA " + schema + " CASCADE");
        }
      }
      for (String name : names) {
        statement.execute("CREATE SCHEMA IF NOT EXISTS " + name);
      }
    } catch (SQLException e) {
      throw new StartupException(
          "The %ss' schemas cannot be created at %s (%s). %s"
              .formatted(owner, address, e.getMessage(), remedy),
          e);
    }
  }

  private List<String> existing(Connection connection) throws SQLException {
    List<String> found = new ArrayList<>();
    String sql = "SELECT nspname FROM pg_catalog.pg_namespace WHERE nspname ~ ?";
    try (PreparedStatement query = connection.prepareStatement(sql)) {
      query.setString(1, "^" + pattern + SUFFIXES + "$");
      try (ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          found.add(rows.getString(1));
        }
      }
    }
    return found;
  }
}
