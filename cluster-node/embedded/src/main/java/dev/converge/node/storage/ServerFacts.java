package dev.converge.node.storage;

import dev.converge.replica.journal.BaseSchema;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.Servers;
import dev.converge.replica.postgres.Connector;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a PostgreSQL server reports about itself and the configured user. Any user can read it.
 *
 * @param user quoted for SQL where necessary, like {@code database}
 * @param schema the base schema; null if the search path has none that the user may use
 * @param schemas all schemas of the database
 * @param hasData whether a node or a region has used the base schema
 * @param forbidden Converge's schemas whose tables the user cannot write
 * @param disabled those of {@code fsync} and {@code full_page_writes} that are off
 * @param skipsStandbys whether commits do not wait for the configured synchronous standbys
 * @param isPooled whether the URL leads to a pooler, which decides the number of server connections
 */
record ServerFacts(
    String user,
    String database,
    @Nullable String schema,
    Set<String> schemas,
    boolean createsSchemas,
    boolean createsTables,
    boolean hasData,
    List<String> forbidden,
    boolean isReadOnly,
    List<String> disabled,
    boolean skipsStandbys,
    boolean hasTimeline,
    boolean isPooled,
    ConnectionLimit limit) {

  /** The limit on connections that leaves the fewest free. */
  record ConnectionLimit(String name, int value, int free) {}

  private static final int TIMEOUT_MILLIS = 10_000;

  private static final String SESSION =
      """
      SELECT quote_ident(current_user), quote_ident(current_database()), current_schema(),
        has_database_privilege(current_database(), 'CREATE'),
        coalesce(has_schema_privilege(current_schema(), 'CREATE'), false),
        EXISTS (SELECT FROM pg_tables WHERE schemaname = current_schema()
          AND tablename IN ('event_log', 'converge_partitions', 'converge_placement')),
        current_setting('transaction_read_only') = 'on',
        current_setting('synchronous_commit') = 'local'
          AND current_setting('synchronous_standby_names') <> ''\
      """;

  private static final String DISABLED =
      "SELECT name FROM unnest(ARRAY['fsync', 'full_page_writes']) AS name"
          + " WHERE current_setting(name) = 'off'";

  private static final String FORBIDDEN =
      """
      SELECT DISTINCT nspname FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
      WHERE relname IN ('event_log', 'store_part', 'converge_placement', 'converge_leases')
        AND current_schema() IN (nspname, regexp_replace(nspname, '_p[0-9]+$', ''))
        AND NOT (has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'INSERT'))
      ORDER BY 1\
      """;

  private static final String LIMIT =
      """
      WITH others AS (SELECT usename, datname FROM pg_stat_activity
        WHERE usename IS NOT NULL AND datname IS NOT NULL AND pid <> pg_backend_pid())
      SELECT name, value, greatest(value - taken, 0) FROM (
        SELECT 'max_connections' AS name, current_setting('max_connections')::int AS value,
          count(*) + current_setting('superuser_reserved_connections')::int AS taken FROM others
        UNION ALL SELECT 'the CONNECTION LIMIT of the user', rolconnlimit,
          (SELECT count(*) FROM others WHERE usename = rolname)
          FROM pg_roles WHERE rolname = session_user AND NOT rolsuper
        UNION ALL SELECT 'the CONNECTION LIMIT of the database', datconnlimit,
          (SELECT count(*) FROM others WHERE others.datname = d.datname)
          FROM pg_database d WHERE datname = current_database()) AS limits
      WHERE value >= 0 ORDER BY 3 LIMIT 1\
      """;

  /** Reads the facts on a connection of its own, and changes nothing. */
  static ServerFacts read(DatabaseAddress server) throws SQLException {
    try (Connection connection = Servers.connect(server)) {
      connection.setNetworkTimeout(Runnable::run, TIMEOUT_MILLIS);
      try (Statement statement = connection.createStatement();
          ResultSet row = statement.executeQuery(SESSION)) {
        row.next();
        return new ServerFacts(
            row.getString(1),
            row.getString(2),
            row.getString(3),
            Set.copyOf(Sql.strings(connection, "SELECT nspname FROM pg_namespace")),
            row.getBoolean(4),
            row.getBoolean(5),
            row.getBoolean(6),
            Sql.strings(connection, FORBIDDEN),
            row.getBoolean(7),
            Sql.strings(connection, DISABLED),
            row.getBoolean(8),
            BaseSchema.hasTimeline(connection),
            Connector.isPooled(connection),
            limit(connection));
      }
    }
  }

  private static ConnectionLimit limit(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(LIMIT)) {
      row.next();
      return new ConnectionLimit(row.getString(1), row.getInt(2), row.getInt(3));
    }
  }
}
