package dev.converge.node.cli;

import dev.converge.replica.journal.DatabaseAddress;
import java.io.PrintWriter;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Objects;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A data source for reading a database on one thread. It keeps one connection until it is closed,
 * because a migration runs several queries for each entity.
 */
final class ReadOnlyDataSource implements DataSource, AutoCloseable {
  private final String url;
  private final String user;
  private final String password;
  private @Nullable Connection open;

  /** Creates the source; {@code user} is empty if the database needs none. */
  ReadOnlyDataSource(String url, String user, String password) {
    this.url = url;
    this.user = user;
    this.password = password;
  }

  /** Omits the password, and the options of the URL, which may hold one. */
  @Override
  public String toString() {
    return DatabaseAddress.shown(url);
  }

  @Override
  public Connection getConnection() throws SQLException {
    if (open == null) {
      open = user.isEmpty() ? DriverManager.getConnection(url) : getConnection(user, password);
      open.setReadOnly(true);
    }
    Connection kept = open;
    InvocationHandler allButClose =
        (_, method, arguments) -> {
          try {
            return method.getName().equals("close") ? null : method.invoke(kept, arguments);
          } catch (InvocationTargetException e) {
            throw Objects.requireNonNullElse(e.getCause(), e);
          }
        };
    return (Connection)
        Proxy.newProxyInstance(
            Connection.class.getClassLoader(), new Class<?>[] {Connection.class}, allButClose);
  }

  @Override
  public void close() {
    try {
      if (open != null) {
        open.close();
      }
    } catch (SQLException e) {
      // Nothing was written.
    }
  }

  @Override
  public Connection getConnection(String name, String word) throws SQLException {
    return DriverManager.getConnection(url, name, word);
  }

  @Override
  public @Nullable PrintWriter getLogWriter() {
    return null;
  }

  @Override
  public void setLogWriter(PrintWriter out) {
    // nothing is logged
  }

  @Override
  public void setLoginTimeout(int seconds) {
    DriverManager.setLoginTimeout(seconds);
  }

  @Override
  public int getLoginTimeout() {
    return DriverManager.getLoginTimeout();
  }

  @Override
  public Logger getParentLogger() throws SQLFeatureNotSupportedException {
    throw new SQLFeatureNotSupportedException();
  }

  @Override
  public <T> T unwrap(Class<T> type) throws SQLException {
    throw new SQLException("this data source is not a wrapper");
  }

  @Override
  public boolean isWrapperFor(Class<?> type) {
    return false;
  }
}
