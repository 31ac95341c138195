package dev.converge.node.cli.transfer;

import java.io.Closeable;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;

/** A set of ids that need not fit the heap, because it is a temporary SQLite database. */
final class SeenIds implements Closeable {
  private final Connection database;
  private final PreparedStatement insert;

  SeenIds() throws IOException {
    try {
      this.database = DriverManager.getConnection("jdbc:sqlite:");
      database.setAutoCommit(false);
      try (Statement create = database.createStatement()) {
        create.execute("CREATE TABLE ids (id TEXT PRIMARY KEY) WITHOUT ROWID");
      }
      this.insert = database.prepareStatement("INSERT OR IGNORE INTO ids VALUES (?)");
    } catch (SQLException e) {
      throw RepeatedIds.failure(e);
    }
  }

  /** Returns whether the id is new. */
  boolean add(String id) throws IOException {
    try {
      insert.setString(1, id);
      insert.addBatch(); // unlike executeUpdate, it does not query the generated keys
      return insert.executeBatch()[0] > 0;
    } catch (SQLException e) {
      throw RepeatedIds.failure(e);
    }
  }

  @Override
  public void close() throws IOException {
    try {
      database.close();
    } catch (SQLException e) {
      throw RepeatedIds.failure(e);
    }
  }
}
