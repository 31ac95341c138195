package dev.converge.replica.postgres;

import dev.converge.replica.postgres.SessionSettings.ServerProcess;
import dev.converge.replica.threads.Daemon;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.util.PSQLWarning;

/**
 * A connection between the driver and its user. It shows its waits to the {@link ServerWatch}, and
 * fails a commit that has not reached the synchronous standbys. Through a pooler, it runs every
 * statement in a transaction that begins with the {@link SessionSettings}.
 *
 * <p>Used by one thread at a time, except for what the watch calls.
 */
final class Session {
  private final Connection driver;
  private final SessionSettings settings;
  private final Connector source;
  private final String server;
  private final boolean isPooled;

  /** Null between the transactions through a pooler. */
  private volatile @Nullable ServerProcess process;

  private volatile @Nullable Wait waiting;
  private boolean isUnlimited;
  private int isolation = Connection.TRANSACTION_READ_COMMITTED;

  /**
   * A call that began at a {@link System#nanoTime}. Its process is null while a pooler has none.
   */
  record Wait(long since, @Nullable ServerProcess process) {
    boolean isStalled() {
      return System.nanoTime() - since > ServerWatch.STALL.toNanos();
    }
  }

  private interface Call {
    @Nullable Object run() throws SQLException;
  }

  /** Sets a new connection up, in one round trip. */
  Session(Connection driver, SessionSettings settings, Connector source) throws SQLException {
    this.driver = driver;
    this.settings = settings;
    this.source = source;
    this.isUnlimited = driver.getNetworkTimeout() == 0;
    PGConnection postgres = driver.unwrap(PGConnection.class);
    int threshold = postgres.getPrepareThreshold();
    postgres.setPrepareThreshold(0); // a named statement would stay in a pooler's session
    if (isUnlimited) {
      driver.setNetworkTimeout(
          Runnable::run, ServerWatch.RESPONSE_MILLIS); // nothing watches it yet
    }
    ServerProcess first = settings.applyAtLogin(driver, postgres.getBackendPID());
    if (isUnlimited) {
      driver.setNetworkTimeout(Runnable::run, 0);
    }
    this.server = first.server();
    this.isPooled = first.pid() != postgres.getBackendPID();
    if (!isPooled) {
      postgres.setPrepareThreshold(threshold);
      process = first;
    }
  }

  Connection view() {
    return (Connection) proxy(this::onConnection, Connection.class, PGConnection.class);
  }

  private static Object proxy(InvocationHandler handler, Class<?>... types) {
    return Proxy.newProxyInstance(Session.class.getClassLoader(), types, handler);
  }

  private @Nullable Object onConnection(Object view, Method method, Object @Nullable [] arguments)
      throws SQLException {
    Call call = () -> invoke(driver, method, arguments);
    Object first = arguments == null ? "" : arguments[0];
    switch (method.getName()) {
      case "createStatement", "prepareStatement", "prepareCall" -> {
        return call.run() instanceof Statement made ? view(made, method.getReturnType()) : null;
      }
      case "getSchema", "getMetaData", "setSavepoint" -> {
        return execute(call, null);
      }
      case "isValid" -> {
        return watched(call);
      }
      case "commit" -> {
        commit();
        return null;
      }
      case "setAutoCommit" -> {
        if (first.equals(true) && !driver.getAutoCommit()) {
          commit();
        }
      }
      case "rollback" -> {
        return arguments == null ? end(call) : watched(call);
      }
      case "getTransactionIsolation" -> {
        return isPooled ? Integer.valueOf(isolation) : call.run();
      }
      case "setTransactionIsolation" -> {
        isolation = (Integer) first;
        return isPooled ? null : call.run();
      }
      case "setNetworkTimeout" -> isUnlimited = arguments != null && arguments[1].equals(0);
      case "close", "abort" -> source.closed(this);
      case "unwrap" -> {
        return first == Session.class ? this : call.run();
      }
      case "equals" -> {
        return view == first;
      }
      default -> {}
    }
    return call.run();
  }

  private Object view(Statement statement, Class<?> type) {
    return proxy(
        (view, method, arguments) -> {
          if (method.getName().startsWith("execute")) {
            return execute(() -> invoke(statement, method, arguments), statement);
          }
          return method.getName().equals("equals")
              ? Boolean.valueOf(view == arguments[0])
              : invoke(statement, method, arguments);
        },
        type);
  }

  private static @Nullable Object invoke(
      Object target, Method method, Object @Nullable [] arguments) throws SQLException {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      Throwable cause = e.getTargetException();
      if (cause instanceof RuntimeException unchecked) {
        throw unchecked;
      }
      if (cause instanceof Error error) {
        throw error;
      }
      throw cause instanceof SQLException sql ? sql : new SQLException(cause);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  private @Nullable Object execute(Call call, @Nullable Statement statement) throws SQLException {
    if (!driver.getAutoCommit()) {
      return inTransaction(call);
    }
    if (!isPooled) {
      Object result = watched(call);
      requireReplicated(statement == null ? null : statement.getWarnings());
      return result;
    }
    if (statement != null) {
      statement.setFetchSize(0); // a cursor would end with the transaction
    }
    driver.setAutoCommit(false);
    try {
      Object result = inTransaction(call);
      commit();
      return result;
    } finally {
      if (!driver.isClosed()) {
        end(this::restoreAutoCommit);
      }
    }
  }

  private @Nullable Object restoreAutoCommit() throws SQLException {
    driver.rollback(); // sends nothing after a commit
    driver.setAutoCommit(true);
    return null;
  }

  private @Nullable Object inTransaction(Call call) throws SQLException {
    if (process == null) {
      watched(this::begin);
    }
    Object result = watched(call);
    if (isUnlimited) {
      waiting = new Wait(System.nanoTime(), process); // a cursor waits between the calls
    }
    return result;
  }

  private @Nullable Object begin() throws SQLException {
    ServerProcess lent = settings.applyToTransaction(driver, isolation);
    if (!lent.server().equals(server)) {
      // A journal checks for a failover only on a new connection.
      driver.close();
      throw new SQLException("the pooler has changed to another server; retry", "08006");
    }
    process = lent;
    return null;
  }

  private void commit() throws SQLException {
    driver.clearWarnings();
    end(() -> {
      driver.commit();
      return null;
    });
    requireReplicated(driver.getWarnings());
  }

  private @Nullable Object end(Call call) throws SQLException {
    try {
      return watched(call);
    } finally {
      if (isPooled) {
        process = null;
      }
    }
  }

  /** PostgreSQL reports success if the wait for a standby is cancelled, and only adds a warning. */
  private static void requireReplicated(@Nullable SQLWarning warnings) throws SQLException {
    for (SQLWarning next = warnings; next != null; next = next.getNextWarning()) {
      if (next instanceof PSQLWarning warning
          && "SyncRepWaitForLSN".equals(warning.getServerErrorMessage().getRoutine())) {
        throw new SQLException(
            "the commit's wait for a synchronous standby was cancelled, so a failover can lose it",
            "08007");
      }
    }
  }

  private @Nullable Object watched(Call call) throws SQLException {
    Wait wait = new Wait(System.nanoTime(), process);
    waiting = wait;
    try {
      return call.run();
    } finally {
      waiting = null;
      if (driver.isClosed()) {
        ServerProcess left = wait.process();
        if (left != null && wait.isStalled()) {
          source.abandoned(left);
        }
        source.closed(this);
      }
    }
  }

  boolean isPooled() {
    return isPooled;
  }

  String server() {
    return server;
  }

  Login login() {
    return source.login();
  }

  @Nullable Wait waiting() {
    return waiting;
  }

  /** Closes the socket, so that the call in flight and all later ones fail. Does not block. */
  void abort() throws SQLException {
    source.closed(this);
    driver.abort(task -> Daemon.thread("converge-database-abort", () -> close(task)).start());
  }

  private void close(Runnable abort) {
    DriverSocket.dropUnsentData(driver);
    abort.run();
  }
}
