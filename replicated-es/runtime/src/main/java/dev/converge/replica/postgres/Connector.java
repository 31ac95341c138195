package dev.converge.replica.postgres;

import dev.converge.replica.postgres.SessionSettings.ServerProcess;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;

/**
 * The source of all connections to PostgreSQL, one for each pool.
 *
 * <p>A server process outlives a connection that was abandoned during a statement, and no timeout
 * ends its wait for a synchronous standby. Ending it by force would reveal a commit that the
 * standby lacks. It therefore counts toward the pool's size until it has finished. Thread-safe.
 */
public final class Connector extends PlainSource {
  private final Login login;
  private final SessionSettings settings;
  private final Duration response;
  private final IntSupplier size;
  private final ServerWatch watch;
  private final Set<Session> open = ConcurrentHashMap.newKeySet();
  private final Set<ServerProcess> abandoned = ConcurrentHashMap.newKeySet();

  /**
   * Creates a source. A {@code socketTimeout} in the URL replaces the limit for a response.
   *
   * @param password the password, or a {@link PasswordFile#reference}
   * @param properties for the driver; read at each login
   * @param size the most connections that the caller holds
   */
  public Connector(
      String url,
      String user,
      String password,
      Properties properties,
      SessionLimits limits,
      IntSupplier size) {
    this.login = new Login(url, user, password, properties);
    this.settings = new SessionSettings(limits, login.option(Login.SCHEMA));
    this.response =
        login
            .option(Login.RESPONSE)
            .filter(seconds -> seconds.matches("\\d{1,6}"))
            .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds)))
            .orElse(limits.response());
    this.size = size;
    this.watch = ServerWatch.of(login);
  }

  /** Returns whether a connection of any connector leads to a pooler, such as PgBouncer. */
  public static boolean isPooled(Connection connection) throws SQLException {
    return connection.unwrap(Session.class).isPooled();
  }

  @Override
  public Connection getConnection() throws SQLException {
    requireRoom();
    Connection driver = watch.open(login);
    try {
      driver.setNetworkTimeout(Runnable::run, (int) response.toMillis());
      Session session = new Session(driver, settings, this);
      open.add(session);
      watch.add(session);
      return session.view();
    } catch (SQLException | RuntimeException e) {
      driver.close();
      throw e;
    }
  }

  private void requireRoom() throws SQLException {
    if (abandoned.isEmpty()) {
      return;
    }
    abandoned.removeIf(watch.inspect(login)::hasFinished);
    int waiting = abandoned.size();
    if (waiting > 0 && waiting + open.size() >= size.getAsInt()) {
      throw new SQLException(
          "the server has not finished earlier statements, so no further connection is opened; check"
              + " that its synchronous standbys are running",
          "08004");
    }
  }

  Login login() {
    return login;
  }

  /** Records that a process may still be running a statement, whose connection has broken. */
  void abandoned(ServerProcess process) {
    abandoned.add(process);
  }

  void closed(Session session) {
    open.remove(session);
    watch.remove(session);
  }
}
