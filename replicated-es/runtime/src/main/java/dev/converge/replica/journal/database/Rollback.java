package dev.converge.replica.journal.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.sqlite.SQLiteConnection;

/** The rollback after a failure, which never hides that failure. */
public final class Rollback {
  private Rollback() {}

  /** Rolls back; an error in doing so is added to {@code failure} as suppressed. */
  public static void after(Exception failure, Connection connection) {
    try {
      connection.rollback();
    } catch (SQLException e) {
      failure.addSuppressed(e);
      resynchronize(failure, connection);
    }
  }

  /**
   * SQLite rolls back by itself when the disk is full. Its driver then believes in a transaction
   * that is gone, and would commit each statement of the connection's next user separately.
   */
  private static void resynchronize(Exception failure, Connection connection) {
    try {
      if (connection.isWrapperFor(SQLiteConnection.class)) {
        try (Statement statement = connection.createStatement()) {
          statement.execute("BEGIN");
        }
      }
    } catch (SQLException e) {
      failure.addSuppressed(e);
    }
  }
}
