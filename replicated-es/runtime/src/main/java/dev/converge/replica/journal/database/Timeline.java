package dev.converge.replica.journal.database;

import dev.converge.replica.logging.Loggers;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Names a PostgreSQL server and its timeline. A new timeline begins when a standby is promoted, and
 * when a server is recovered from a backup: both may lack commits that were confirmed.
 */
public final class Timeline {
  private static final Logger LOG = Loggers.of(Timeline.class);

  /** Managed services may withhold either set of functions. Both give the same string. */
  private static final List<String> QUERIES =
      List.of(
          "SELECT system_identifier || '/' || left(pg_walfile_name(pg_current_wal_lsn()), 8)"
              + " FROM pg_control_system()",
          // The first checkpoint can follow minutes after a promotion.
          "SELECT system_identifier || '/' || upper(lpad(to_hex(greatest(timeline_id,"
              + " min_recovery_end_timeline)), 8, '0')) FROM pg_control_system(),"
              + " pg_control_checkpoint(), pg_control_recovery() WHERE NOT pg_is_in_recovery()");

  private static final String START =
      "SELECT 'started ' || extract(epoch FROM pg_postmaster_start_time())";

  private Timeline() {}

  /**
   * Returns the timeline of an auto-commit connection; null if the server reports none, like a
   * standby or a server that is not quite PostgreSQL.
   */
  public static @Nullable String of(Connection connection) {
    for (String query : QUERIES) {
      String found = first(connection, query);
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  /**
   * Returns the timeline, or else the server's start time, which changes at least as often. Unlike
   * the boot id of a machine, it is the same for all workers.
   */
  public static String orStart(Connection connection) {
    String timeline = of(connection);
    return timeline != null
        ? timeline
        : Objects.requireNonNullElse(first(connection, START), "unknown");
  }

  private static @Nullable String first(Connection connection, String query) {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(query)) {
      return row.next() ? row.getString(1) : null;
    } catch (SQLException e) {
      LOG.debug("cannot read the server's timeline", e);
      return null;
    }
  }
}
