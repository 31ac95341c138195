package dev.converge.replica.journal;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.replica.postgres.Connector;
import dev.converge.replica.postgres.SessionLimits;
import java.net.URLEncoder;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Properties;
import javax.sql.DataSource;

/**
 * Connections outside the pools. Unlike those of {@link DatabaseAddress#connect}, they have time
 * limits. All methods that connect throw a {@link JournalException} if the driver is missing.
 */
public final class Servers {
  private static final String NAME = "ApplicationName=";

  private Servers() {}

  /** Opens a connection with the limits of the pools. */
  public static Connection connect(DatabaseAddress address) throws SQLException {
    return address.dialect().isFile()
        ? address.connect()
        : connect(address, SessionLimits.of(address.patience()));
  }

  /** Opens a connection to PostgreSQL. */
  public static Connection connect(DatabaseAddress server, SessionLimits limits)
      throws SQLException {
    return single(server, limits).getConnection();
  }

  /** Returns the source for a caller that holds one connection to PostgreSQL at a time. */
  public static DataSource single(DatabaseAddress server, SessionLimits limits) {
    server.prepare(_ -> {});
    return new Connector(
        server.url(), server.user(), server.password(), new Properties(), limits, () -> 1);
  }

  /**
   * Returns an address whose connections have the {@code application_name} "converge CLIENT",
   * unless the URL has its own. Use it only to connect: URLs identify servers.
   */
  public static DatabaseAddress named(DatabaseAddress address, String client) {
    String url = address.url();
    if (address.dialect().isFile() || url.contains(NAME)) {
      return address;
    }
    return new DatabaseAddress(
        address.dialect(),
        url
            + (url.contains("?") ? "&" : "?")
            + NAME
            + URLEncoder.encode(("converge " + client).strip(), UTF_8),
        address.user(),
        address.password(),
        address.patience(),
        address.flushed());
  }
}
