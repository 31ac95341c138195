package dev.converge.replica.postgres;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The settings that Converge needs on the server. A direct connection gets them once. A pooler may
 * lend another session to each transaction, so there they last for one transaction. Immutable.
 */
final class SessionSettings {
  /** Identifies a server process. It differs after a failover, also behind the same address. */
  static final String SERVER = "extract(epoch FROM pg_postmaster_start_time())::text";

  /** With these, the server frees the session of a vanished machine after a minute. */
  private static final Map<String, String> KEEPALIVE =
      Map.of(
          "tcp_keepalives_idle",
          "30",
          "tcp_keepalives_interval",
          "10",
          "tcp_keepalives_count",
          "3");

  private final Map<String, String> values = new TreeMap<>();
  private final String forTransaction;

  /** The process that runs a connection's statements, and its server. */
  record ServerProcess(String server, int pid) {}

  SessionSettings(SessionLimits limits, Optional<String> searchPath) {
    limits.settings().forEach((name, time) -> values.put(name, Long.toString(time.toMillis())));
    searchPath.ifPresent(path -> values.put("search_path", path));
    this.forTransaction = select(values, "true");
  }

  /**
   * Applies the settings to a new connection, unless it leads to a pooler.
   *
   * @param announced the process id of the login. A pooler invents one, which differs from the
   *     result
   */
  ServerProcess applyAtLogin(Connection driver, int announced) throws SQLException {
    Map<String, String> all = new TreeMap<>(values);
    all.putAll(KEEPALIVE);
    try (Statement statement = driver.createStatement()) {
      return read(statement.executeQuery(select(all, "pg_backend_pid() <> " + announced)));
    }
  }

  /** Applies the settings as the first step of a transaction, in one round trip. */
  ServerProcess applyToTransaction(Connection driver, int isolation) throws SQLException {
    String level =
        switch (isolation) {
          case Connection.TRANSACTION_SERIALIZABLE -> "SERIALIZABLE";
          case Connection.TRANSACTION_REPEATABLE_READ -> "REPEATABLE READ";
          default -> "READ COMMITTED";
        };
    try (Statement statement = driver.createStatement()) {
      statement.execute("SET LOCAL TRANSACTION ISOLATION LEVEL " + level + "; " + forTransaction);
      statement.getMoreResults();
      return read(statement.getResultSet());
    } catch (SQLException e) {
      throw String.valueOf(e.getMessage()).contains("statement pooling mode")
          ? new SQLException(
              "the pooler is in statement mode, which has no transactions; set pool_mode = transaction",
              e.getSQLState(),
              e)
          : e;
    }
  }

  private static ServerProcess read(ResultSet row) throws SQLException {
    row.next();
    return new ServerProcess(row.getString(1), row.getInt(2));
  }

  private static String select(Map<String, String> values, String isLocal) {
    StringBuilder sql = new StringBuilder("SELECT " + SERVER + ", pg_backend_pid()");
    values.forEach((name, value) -> sql.append(", ").append(set(name, value, isLocal)));
    // A commit that a crash forgets would reuse a dot, or grant a lease twice. Setting "on" again
    // keeps a reload of the server's configuration from lowering it.
    sql.append(", CASE WHEN current_setting('synchronous_commit') IN ('off', 'on') THEN ")
        .append(set("synchronous_commit", "on", isLocal));
    // From version 17 on, this limit would end the session of a region's lock, or of a restore.
    sql.append(" END, CASE WHEN current_setting('transaction_timeout', true) IS NOT NULL THEN ")
        .append(set("transaction_timeout", "0", isLocal));
    // Only a warning tells that a commit has not reached the standby.
    sql.append(" END, CASE WHEN current_setting('client_min_messages') = 'error' THEN ")
        .append(set("client_min_messages", "warning", isLocal));
    return sql.append(" END").toString();
  }

  private static String set(String name, String value, String isLocal) {
    String escaped = value.replace("\\", "\\\\").replace("'", "''");
    return "set_config('" + name + "', E'" + escaped + "', " + isLocal + ")";
  }
}
