package dev.converge.replica.journal;

import dev.converge.replica.journal.database.JournalSchema;
import dev.converge.replica.journal.database.PostgresqlBackend;
import dev.converge.replica.journal.database.Timeline;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Access to the schema that a PostgreSQL URL selects, beside which partitions have their schemas.
 */
public final class BaseSchema {
  private BaseSchema() {}

  /** A query that qualifies its tables with {@code schema}. */
  public interface Query<T> {
    T run(Connection connection, String schema) throws SQLException;
  }

  /** Returns the first schema that the URL names; null if the server selects it. */
  public static @Nullable String named(DatabaseAddress server) {
    return SchemaUrl.named(server.url());
  }

  /**
   * Returns the schema in which a connection creates tables.
   *
   * @throws SQLException if there is none
   */
  public static String of(Connection connection) throws SQLException {
    String schema = connection.getSchema();
    if (schema == null) {
      throw new SQLException("the connection's search_path contains no existing schema");
    }
    return schema;
  }

  /** Returns the names of a journal's tables. */
  public static List<String> journalTables() {
    return JournalSchema.tables(PostgresqlBackend.INSTANCE.types());
  }

  /** Returns the server's identity and timeline, as journals record them. */
  public static String timeline(Connection connection) {
    return Timeline.orStart(connection);
  }

  /** Returns whether {@link #timeline} is a real one, and not just the server's start time. */
  public static boolean hasTimeline(Connection connection) {
    return Timeline.of(connection) != null;
  }

  /**
   * Runs a query on a group's pools, so that partitions that open together add no connections.
   *
   * @throws JournalException if the server does not respond
   */
  public static <T> T read(DatabaseAddress server, JournalGroup group, Query<T> query) {
    DatabaseAddress address = group.resolve(server);
    address.prepare(_ -> {});
    try (Connection connection = group.server(address).readers().getConnection()) {
      String named = address.schema();
      return query.run(connection, named == null ? of(connection) : named);
    } catch (SQLException | RuntimeException e) {
      throw JournalGroup.cannotOpen(server, e, "");
    }
  }
}
