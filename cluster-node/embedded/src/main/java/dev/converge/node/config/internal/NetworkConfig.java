package dev.converge.node.config.internal;

import dev.converge.node.config.DatabaseConfig;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings of {@code converge.link} and {@code converge.actors}.
 *
 * @param silenceTimeout the time without data after which a peer connection is closed
 * @param startsActors whether a standalone node joins the Pekko cluster for plugins
 * @param actorsHost the host of that Pekko cluster's member; empty for the default
 * @param actorsPort the port of that member; 0 for any free port
 * @param usesJdbcJournal whether persistent actors on a plain node use {@code
 *     pekko-persistence-jdbc}
 * @param actorsDatabase the database of that journal if all nodes share one
 */
public record NetworkConfig(
    Duration silenceTimeout,
    boolean startsActors,
    String actorsHost,
    int actorsPort,
    boolean usesJdbcJournal,
    Optional<DatabaseConfig> actorsDatabase) {
  private enum Journal {
    NODE,
    JDBC
  }

  static NetworkConfig read(Section link, Section actors, DatabaseConfig own, boolean isWorker) {
    link.removed("port", "peers connect to converge.remote.port");
    link.removed("bind-port", "peers connect to converge.remote.port");
    Duration silenceTimeout =
        link.duration(
            "silence-timeout",
            Duration.ofSeconds(1),
            Duration.ofMinutes(1),
            "must be a duration from 1s to 1m");
    boolean startsActors = actors.flag("enabled");
    String actorsHost =
        actors.text(
            "host",
            text -> text.matches("[^\\s/]*") && !text.equals("0.0.0.0") && !text.equals("::"),
            "must be the address that other nodes connect to, or empty",
            "");
    int actorsPort = actors.number("port", 0, 65_535, "must be a port, or 0 for any free port");
    boolean usesJdbc = actors.choice("journal", Journal.values()) == Journal.JDBC;
    Optional<DatabaseConfig> shared = database(actors.section("database"));
    if (shared.isPresent() && !usesJdbc) {
      actors.problem("database", "applies only to converge.actors.journal = jdbc");
    }
    if (isWorker && shared.isPresent()) {
      actors.problem(
          "database", "does not apply to a worker, which uses its region's first database");
    } else if (usesJdbc && shared.isEmpty() && own.kind() != DatabaseConfig.Kind.POSTGRESQL) {
      actors.problem(
          "journal",
          "can be jdbc only with converge.database.kind = postgresql, or with converge.actors.database");
    }
    return new NetworkConfig(
        silenceTimeout, startsActors, actorsHost, actorsPort, usesJdbc, shared);
  }

  private static Optional<DatabaseConfig> database(Section section) {
    if (!section.has("url")
        && !section.has("user")
        && !section.has("password")
        && !section.has("password-file")) {
      section.finish();
      return Optional.empty();
    }
    String url =
        section.text(
            "url",
            StorageKeys::isPostgresqlUrl,
            "must be a JDBC URL such as jdbc:postgresql://host:5432/name",
            "");
    return Optional.of(StorageKeys.server(section, url, DatabaseConfig.Durability.POWER));
  }
}
