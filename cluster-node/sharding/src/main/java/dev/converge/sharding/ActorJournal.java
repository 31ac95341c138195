package dev.converge.sharding;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.Servers;
import java.io.IOException;
import java.io.InputStream;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The journal of applications' own persistent actors: {@code pekko-persistence-jdbc}, in the schema
 * {@code NAME_actors} of the first database. Unlike a partition's, any worker can write to it. A
 * plain node uses it with {@code converge.actors.journal = jdbc}.
 */
final class ActorJournal {
  private static final String SCRIPT = "schema/postgres/postgres-create-schema.sql";
  private static final long LOCK = 0x636f_6e76_6163_7431L;
  private static final List<String> TABLES =
      List.of(
          "jdbc-journal.tables.event_journal",
          "jdbc-journal.tables.event_tag",
          "jdbc-read-journal.tables.event_journal",
          "jdbc-read-journal.tables.event_tag",
          "jdbc-snapshot-store.tables.snapshot",
          "jdbc-durable-state-store.tables.durable_state");
  private static final List<String> PLUGINS =
      List.of(
          "jdbc-journal", "jdbc-read-journal", "jdbc-snapshot-store", "jdbc-durable-state-store");

  private ActorJournal() {}

  /** Creates the tables if they are missing, and returns the settings that use them. */
  static Config prepare(DatabaseAddress first) throws StartupException {
    try (Connection connection = Servers.connect(first)) {
      return settings(first, createSchema(connection));
    } catch (SQLException | IOException e) {
      throw new StartupException(
          "cannot create the tables of persistent actors at " + first + ": " + e.getMessage(), e);
    }
  }

  private static String createSchema(Connection connection) throws SQLException, IOException {
    connection.setAutoCommit(false);
    try (Statement statement = connection.createStatement()) {
      statement.execute("SELECT pg_advisory_xact_lock(" + LOCK + ")");
      String name;
      String quoted;
      boolean exists;
      try (ResultSet row =
          statement.executeQuery(
              "SELECT name, quote_ident(name), EXISTS (SELECT FROM pg_namespace WHERE nspname = name)"
                  + " FROM (SELECT left(current_schema(), 56) || '_actors' AS name) AS own")) {
        row.next();
        name = row.getString(1);
        quoted = row.getString(2);
        exists = row.getBoolean(3);
      }
      if (!exists) {
        statement.execute("CREATE SCHEMA " + quoted + "; SET LOCAL search_path = " + quoted);
        // The tables are empty, and a transaction cannot create an index concurrently.
        statement.execute(script().replace("public.", "").replace(" CONCURRENTLY", ""));
      }
      connection.commit();
      return name;
    }
  }

  private static String script() throws IOException {
    try (InputStream in = ActorJournal.class.getClassLoader().getResourceAsStream(SCRIPT)) {
      if (in == null) {
        throw new IOException("pekko-persistence-jdbc is not on the class path");
      }
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  /** The plugins start on first use, so a worker without persistent actors opens no connection. */
  private static Config settings(DatabaseAddress first, String schema) {
    String slick = "pekko-persistence-jdbc.shared-databases.converge.";
    Map<String, Object> settings = new HashMap<>();
    settings.put("pekko.persistence.journal.plugin", "jdbc-journal");
    settings.put("pekko.persistence.snapshot-store.plugin", "jdbc-snapshot-store");
    settings.put("pekko.persistence.state.plugin", "jdbc-durable-state-store");
    settings.put(slick + "profile", "slick.jdbc.PostgresProfile$");
    settings.put(slick + "db.dataSourceClass", ActorConnections.class.getName());
    settings.put(slick + "db.properties.url", first.url());
    settings.put(slick + "db.user", first.user());
    settings.put(slick + "db.password", first.password());
    settings.put(slick + "db.numThreads", ActorConnections.SIZE);
    settings.put(slick + "db.maxConnections", ActorConnections.SIZE);
    settings.put(slick + "db.minConnections", 1);
    PLUGINS.forEach(plugin -> settings.put(plugin + ".use-shared-db", "converge"));
    TABLES.forEach(table -> settings.put(table + ".schemaName", schema));
    // A joining actor system can request any setting that is not listed here.
    settings.put(
        "pekko.cluster.configuration-compatibility-check.sensitive-config-paths.converge-region",
        List.of("pekko-persistence-jdbc"));
    return ConfigFactory.parseMap(settings, "the JDBC journal of persistent actors");
  }
}
