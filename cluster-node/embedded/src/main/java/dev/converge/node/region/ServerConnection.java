package dev.converge.node.region;

import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.Servers;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.postgres.SessionLimits;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One connection to a database server, which is opened again after a failure. It belongs to no
 * pool, so that load cannot delay the renewal of a lease. Thread-safe.
 */
public final class ServerConnection implements AutoCloseable {
  private static final Logger LOG = Loggers.of(ServerConnection.class);
  private static final int TIMEOUT_MILLIS = 4_000;
  private static final String LOCK_TIMEOUT = "55P03";

  /** The server must end a wait for a lock before the client abandons it. */
  private static final SessionLimits LIMITS = SessionLimits.of(Duration.ofSeconds(3));

  private final DatabaseAddress address;
  private final DataSource source;
  private @Nullable Connection connection;
  private boolean isClosed;

  /** Statements that run in auto-commit mode. */
  @FunctionalInterface
  public interface Work<T> {
    T run(Connection connection) throws SQLException;
  }

  /** Creates a connection that opens on first use. */
  public ServerConnection(DatabaseAddress address) {
    this.address = address;
    this.source = Servers.single(address, LIMITS);
  }

  /** Runs idempotent statements; blocks for a few seconds at most, also to log in. */
  public synchronized <T> T use(Work<T> work) throws SQLException {
    boolean wasOpen = connection != null;
    try {
      return work.run(open());
    } catch (SQLException e) {
      if (LOCK_TIMEOUT.equals(e.getSQLState())) {
        throw e; // the connection is intact
      }
      discard();
      // The server may have restarted since the last use.
      if (wasOpen && !(e.getCause() instanceof java.net.SocketTimeoutException)) {
        return use(work);
      }
      throw e;
    }
  }

  private Connection open() throws SQLException {
    if (isClosed) {
      throw new SQLException("the worker has stopped");
    }
    Connection opened = connection;
    if (opened == null) {
      opened = source.getConnection();
      connection = opened;
      opened.setNetworkTimeout(Runnable::run, TIMEOUT_MILLIS);
    }
    return opened;
  }

  private void discard() {
    Connection broken = connection;
    connection = null;
    try {
      if (broken != null) {
        broken.close();
      }
    } catch (SQLException e) {
      LOG.debug("cannot close a connection to {}", address, e);
    }
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    discard();
  }
}
