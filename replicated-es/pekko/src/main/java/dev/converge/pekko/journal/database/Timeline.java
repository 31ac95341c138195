package dev.converge.pekko.journal.database;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Names a PostgreSQL server and its timeline. A new timeline begins when a standby is promoted, and
 * when a server is recovered from a backup: both may lack commits that were confirmed.
 */
public final class Timeline {
  private static final Logger LOG = LoggerFactory.getLogger(Timeline.class);

  private static final String QUERY =
      "SELECT system_identifier || '/' || left(pg_walfile_name(pg_current_wal_lsn()), 8)"
          + " FROM pg_control_system()";

  private Timeline() {}

  /**
   * Returns the timeline of an auto-commit connection; null if the server reports none, like a
   * standby or a server that is not quite PostgreSQL.
   */
  public static @Nullable String of(Connection connection) {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(QUERY)) {
      row.next();
      return row.getString(1);
    } catch (SQLException e) {
      LOG.debug("cannot read the server's timeline", e);
      return null;
    }
  }
}
