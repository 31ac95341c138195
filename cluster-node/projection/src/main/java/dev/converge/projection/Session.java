package dev.converge.projection;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.projection.jdbc.JdbcSession;

/** One transaction on a connection of its own. Single-threaded; blocks on the database. */
final class Session implements JdbcSession {
  private final Connection connection;

  private Session(Connection connection) {
    this.connection = connection;
  }

  /**
   * Begins a transaction.
   *
   * @throws IllegalStateException if the database is unavailable
   */
  static Session open(Callable<Connection> connections) {
    try {
      Connection connection = connections.call();
      try {
        connection.setAutoCommit(false);
      } catch (SQLException e) {
        connection.close();
        throw e;
      }
      return new Session(connection);
    } catch (Exception e) {
      throw new IllegalStateException("cannot connect to the read model's database: " + e, e);
    }
  }

  Connection connection() {
    return connection;
  }

  @Override
  public <R> R withConnection(Function<Connection, R> action) throws Exception {
    return action.apply(connection);
  }

  @Override
  public void commit() throws SQLException {
    connection.commit();
  }

  @Override
  public void rollback() throws SQLException {
    connection.rollback();
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
