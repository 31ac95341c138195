package dev.converge.node.region;

import static org.junit.jupiter.api.Assumptions.abort;

import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/** Empty databases on one PostgreSQL server, which lives as long as this JVM. */
public final class TestPostgres {
  private static @Nullable EmbeddedPostgres server;
  private static int databases;

  private TestPostgres() {}

  /** Creates a database and returns its JDBC URL. The user is {@code postgres}. */
  public static synchronized String newDatabase() {
    if (server == null) {
      try {
        server = EmbeddedPostgres.builder().setServerConfig("max_connections", "400").start();
      } catch (IOException | IllegalStateException e) {
        return abort("PostgreSQL cannot run here: " + e);
      }
    }
    String base = "jdbc:postgresql://127.0.0.1:" + server.getPort() + "/";
    String name = "test_" + ++databases;
    execute(base + "postgres", "CREATE DATABASE " + name);
    return base + name;
  }

  public static void execute(String url, String sql) {
    try (Connection connection = DriverManager.getConnection(url, "postgres", "");
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }
}
