package dev.converge.pekko.journal.database;

import dev.converge.pekko.journal.Dialect;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Statements that each commit runs. SQLite compiles a statement whenever it is prepared, which
 * costs as much as running it; so those of its one writing connection are kept. Other drivers keep
 * them by themselves. Used by one thread.
 */
public final class KeptStatements {
  private final boolean keeps;
  private final Map<String, PreparedStatement> kept = new HashMap<>();
  private @Nullable Connection owner;

  public KeptStatements(Dialect dialect) {
    this.keeps = dialect == Dialect.SQLITE;
  }

  /** A statement for one use; closing that leaves it ready for the next, where it is kept. */
  public record Use(PreparedStatement statement, boolean isKept) implements AutoCloseable {
    @Override
    public void close() throws SQLException {
      if (isKept) {
        statement.clearBatch();
      } else {
        statement.close();
      }
    }
  }

  public Use prepare(Connection connection, String sql) throws SQLException {
    if (!keeps) {
      return new Use(connection.prepareStatement(sql), false);
    }
    // The pool closes what is prepared by its own connections once they are given back.
    Connection driver = connection.unwrap(Connection.class);
    if (driver != owner) {
      forget();
      owner = driver;
    }
    PreparedStatement statement = kept.get(sql);
    if (statement == null) {
      statement = driver.prepareStatement(sql);
      kept.put(sql, statement);
    }
    return new Use(statement, true);
  }

  /** Closes all statements after an error, which may have left any of them mid-operation. */
  public void forget() {
    for (PreparedStatement statement : kept.values()) {
      try {
        statement.close();
      } catch (SQLException e) {
        // Its connection is gone, and it with that.
      }
    }
    kept.clear();
    owner = null;
  }
}
