package dev.converge.node.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Holds the write locks of a node's SQLite files, so that they can only be read. */
public final class LockedDatabases implements AutoCloseable {
  private final List<Connection> connections = new ArrayList<>();

  /** Locks the file of this name in every partition. */
  public LockedDatabases(Path folder, String name) throws IOException, SQLException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(it -> it.endsWith(name)).toList()) {
        Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
        connections.add(connection);
        try (Statement sql = connection.createStatement()) {
          sql.execute("PRAGMA busy_timeout = 60000");
          sql.execute("BEGIN IMMEDIATE");
        }
      }
    }
    assertThat(connections).as("the files named %s", name).isNotEmpty();
  }

  @Override
  public void close() throws SQLException {
    for (Connection connection : connections) {
      connection.close();
    }
  }
}
