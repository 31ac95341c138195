package dev.converge.sharding;

import dev.converge.replica.postgres.Connector;
import dev.converge.replica.postgres.PlainSource;
import dev.converge.replica.postgres.SessionLimits;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * The connections of Slick's pool for persistent actors, which creates this class by name and calls
 * its setters. Thread-safe.
 */
public final class ActorConnections extends PlainSource {
  static final int SIZE = 4;

  private static final SessionLimits LIMITS = SessionLimits.of(Duration.ofSeconds(10));

  private String url = "";
  private @Nullable Connector connector;

  /** Creates a source without a URL. */
  public ActorConnections() {}

  /** Sets the JDBC URL. */
  public synchronized void setUrl(String url) {
    this.url = url;
  }

  @Override
  public Connection getConnection() throws SQLException {
    throw new SQLException("the journal of persistent actors has no database user");
  }

  @Override
  public Connection getConnection(String user, String password) throws SQLException {
    return connector(user, password).getConnection();
  }

  private synchronized Connector connector(String user, String password) {
    if (connector == null) {
      connector = new Connector(url, user, password, new Properties(), LIMITS, () -> SIZE);
    }
    return connector;
  }
}
