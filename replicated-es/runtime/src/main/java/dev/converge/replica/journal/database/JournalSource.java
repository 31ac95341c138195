package dev.converge.replica.journal.database;

import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.logging.Logger;
import javax.sql.DataSource;

/** One journal's view of a pool that other journals may share. Thread-safe. */
public final class JournalSource implements DataSource {
  private final DataSource pool;
  private final SchemaTables tables;
  private volatile boolean isClosed;

  /** Creates a view whose connections reach {@code tables}. */
  public JournalSource(DataSource pool, SchemaTables tables) {
    this.pool = pool;
    this.tables = tables;
  }

  /** Refuses further connections, and leaves the pool open. */
  public void close() {
    isClosed = true;
  }

  @Override
  public Connection getConnection() throws SQLException {
    if (isClosed) {
      throw new SQLException("the journal is closed");
    }
    return tables.on(pool.getConnection());
  }

  @Override
  public Connection getConnection(String user, String password) throws SQLException {
    throw new SQLFeatureNotSupportedException("a pool has only one user");
  }

  @Override
  public PrintWriter getLogWriter() throws SQLException {
    return pool.getLogWriter();
  }

  @Override
  public void setLogWriter(PrintWriter out) throws SQLException {
    pool.setLogWriter(out);
  }

  @Override
  public int getLoginTimeout() throws SQLException {
    return pool.getLoginTimeout();
  }

  @Override
  public void setLoginTimeout(int seconds) throws SQLException {
    pool.setLoginTimeout(seconds);
  }

  @Override
  public Logger getParentLogger() throws SQLFeatureNotSupportedException {
    return pool.getParentLogger();
  }

  @Override
  public <T> T unwrap(Class<T> type) throws SQLException {
    return pool.unwrap(type);
  }

  @Override
  public boolean isWrapperFor(Class<?> type) throws SQLException {
    return pool.isWrapperFor(type);
  }
}
