package dev.converge.replica.journal.database;

import com.zaxxer.hikari.HikariConfig;
import dev.converge.replica.sql.ColumnTypes;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;

/**
 * The behavior in which the supported databases differ. Implementations have no state, and can be
 * loaded without their JDBC driver.
 */
public interface Backend {
  /** Creates the tables of a database that has none. */
  interface Schema {
    /** Runs on a connection with auto-commit. */
    void create(Connection connection) throws SQLException;
  }

  /** Returns the column types for table definitions. */
  ColumnTypes types();

  /** Returns whether the database is an embedded file that only this process has open. */
  boolean isFile();

  /** Checks that the JDBC driver is on the class path. */
  void requireDriver() throws SetupException;

  /** Does what must precede the first connection, such as creating or migrating a file. */
  default void prepare(String url, Schema schema) throws SetupException {
    requireDriver();
  }

  /** Opens a connection that belongs to no pool. */
  default Connection connect(String url, String user, String password) throws SQLException {
    return DriverManager.getConnection(url, user, password);
  }

  /**
   * Adds this database's settings to a pool that already has its URL.
   *
   * @param flushed whether every commit is flushed to disk
   */
  void configure(HikariConfig pool, Duration lockTimeout, boolean flushed);

  /** Adds the further settings of the pool for writing. */
  void configureWriters(HikariConfig pool);

  /** Adapts a configured pool to a node with more than one partition. */
  default void configurePartitions(HikariConfig pool, int partitions) {}

  /** Adapts a configured pool for writing to committers that serve several partitions. */
  default void configureSharedCommits(HikariConfig pool) {}

  /**
   * Creates the write lock for a database, which must have only one.
   *
   * @param flushed whether every commit is flushed to disk
   */
  WriteLock newLock(boolean flushed);

  /**
   * Removes the statement timeout until the connection returns to its pool. The statement then
   * fails only if the server stops responding to other connections too.
   */
  default void unlimited(Connection connection) throws SQLException {}

  /** Makes a query lock the rows that it finds until its transaction ends. */
  default String locking(String select) {
    return select + " FOR UPDATE";
  }

  /** Like {@link #locking}, but the lock need only exclude that of {@link #claiming}. */
  default String guarding(String select) {
    return locking(select);
  }

  /** Like {@link #locking}, and the lock also excludes that of {@link #guarding}. */
  default String claiming(String select) {
    return locking(select);
  }

  /** Returns the condition that a column is one of the numbers in an {@link #array} parameter. */
  default String among(String column) {
    return column + " = ANY(?)";
  }

  /** Packs numbers as one parameter. */
  default Object array(Connection connection, long[] numbers) throws SQLException {
    return connection.createArrayOf("bigint", Arrays.stream(numbers).boxed().toArray());
  }
}
