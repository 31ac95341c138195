package dev.converge.multinode.suite;

import static org.junit.jupiter.api.Assumptions.abort;

import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/** Empty databases on one PostgreSQL server, which lives as long as this JVM. */
final class PostgresServer {
  private static @Nullable EmbeddedPostgres server;
  private static int databases;

  private PostgresServer() {}

  /** Creates a database, and returns its JDBC URL, which names the user {@code postgres}. */
  static synchronized String newDatabase() throws SQLException {
    if (server == null) {
      try {
        server = EmbeddedPostgres.start();
      } catch (IOException | IllegalStateException e) {
        return abort(
            "PostgreSQL cannot run here (it needs a user who is not root, or unshare): " + e);
      }
    }
    String name = "test_" + ++databases;
    try (Connection connection = server.getPostgresDatabase().getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE DATABASE " + name);
    }
    return server.getJdbcUrl("postgres", name);
  }
}
