package dev.converge.replica.journal.database;

import com.zaxxer.hikari.HikariConfig;
import dev.converge.replica.postgres.Connector;
import dev.converge.replica.postgres.SessionLimits;
import dev.converge.replica.sql.ColumnTypes;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;

/** PostgreSQL. Only its {@link Connector} needs the driver, which is optional. */
public final class PostgresqlBackend implements Backend {
  public static final PostgresqlBackend INSTANCE = new PostgresqlBackend();

  // The collation sorts ids by code point, whatever the database's locale is.
  private static final ColumnTypes TYPES =
      new ColumnTypes("BIGINT", "VARCHAR(600) COLLATE \"C\"", "BYTEA", "BYTEA", " /* by key */");

  private PostgresqlBackend() {}

  /** Adds the driver's options to a URL. Of several hosts, the primary is selected. */
  public static String url(String url) {
    String separator = url.indexOf('?') < 0 ? "?" : "&";
    boolean isOfMany = url.split("\\?", 2)[0].indexOf(',') >= 0;
    String primary =
        isOfMany && !url.contains("targetServerType=") ? "&targetServerType=primary" : "";
    return url
        + separator
        + "reWriteBatchedInserts=true&tcpKeepAlive=true&connectTimeout=5"
        + primary;
  }

  @Override
  public ColumnTypes types() {
    return TYPES;
  }

  @Override
  public boolean isFile() {
    return false;
  }

  @Override
  public void requireDriver() throws SetupException {
    OptionalDriver.POSTGRESQL.require("a PostgreSQL database");
  }

  @Override
  public Connection connect(String url, String user, String password) throws SQLException {
    return new Connector(url, user, password, new Properties(), SessionLimits.NONE, () -> 1)
        .getConnection();
  }

  @Override
  public void configure(HikariConfig pool, Duration lockTimeout, boolean flushed) {
    pool.setDataSource(
        new Connector(
            pool.getJdbcUrl(),
            pool.getUsername(),
            pool.getPassword(),
            pool.getDataSourceProperties(),
            SessionLimits.of(lockTimeout),
            pool::getMaximumPoolSize));
  }

  @Override
  public void configureWriters(HikariConfig pool) {
    pool.setMaximumPoolSize(3);
  }

  @Override
  public void configurePartitions(HikariConfig pool, int partitions) {
    // Each schema has statements of its own.
    pool.addDataSourceProperty(
        "preparedStatementCacheQueries", Integer.toString(Math.max(256, 8 * partitions)));
  }

  @Override
  public void configureSharedCommits(HikariConfig pool) {
    // Each combination of partitions has a long statement, whose plan takes memory on the server.
    pool.addDataSourceProperty("preparedStatementCacheSizeMiB", "1");
  }

  // Commits and upkeep do not wait for each other; a claim waits for both.

  @Override
  public String locking(String select) {
    return select + " FOR NO KEY UPDATE";
  }

  @Override
  public String guarding(String select) {
    return select + " FOR KEY SHARE";
  }

  @Override
  public String claiming(String select) {
    return select + " FOR UPDATE";
  }

  @Override
  public WriteLock newLock(boolean flushed) {
    return new NoLock();
  }

  @Override
  public void unlimited(Connection connection) throws SQLException {
    connection.setNetworkTimeout(Runnable::run, 0);
  }

  /** The server isolates concurrent writers, and flushes every commit. */
  private static final class NoLock implements WriteLock, WriteLock.Turn {
    @Override
    public Backend backend() {
      return INSTANCE;
    }

    @Override
    public Turn take() {
      return this;
    }

    @Override
    public void commit(Connection connection, boolean forced) throws SQLException {
      connection.commit();
    }

    @Override
    public void close() {
      // nothing is held
    }
  }
}
