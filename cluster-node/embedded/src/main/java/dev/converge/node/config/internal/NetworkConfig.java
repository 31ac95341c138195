package dev.converge.node.config.internal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigResolveOptions;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The settings of {@code converge.link} and {@code converge.actors}. Immutable. */
public final class NetworkConfig {
  /** The requirement of {@code converge.actors.journal = jdbc}. */
  public static final String JDBC_NEEDS =
      "can be jdbc only with converge.database.kind = postgresql, or with converge.actors.database";

  private final Duration silenceTimeout;
  private final boolean startsActors;
  private final String actorsHost;
  private final int actorsPort;
  private final Journal journal;
  private final Optional<DatabaseConfig> actorsDatabase;

  private enum Journal {
    NODE,
    JDBC
  }

  public NetworkConfig(Section link, Section actors) {
    link.removed("port", "peers connect to converge.remote.port");
    link.removed("bind-port", "peers connect to converge.remote.port");
    silenceTimeout =
        link.duration(
            "silence-timeout",
            Duration.ofSeconds(1),
            Duration.ofMinutes(1),
            "must be a duration from 1s to 1m");
    startsActors = actors.flag("enabled");
    actorsHost =
        actors.text(
            "host",
            text -> text.matches("[^\\s/]*") && !text.equals("0.0.0.0") && !text.equals("::"),
            "must be the address that other nodes connect to, or empty",
            "");
    actorsPort = actors.number("port", 0, 65_535, "must be a port, or 0 for any free port");
    journal = actors.choice("journal", Journal.values());
    actorsDatabase = database(actors.section("database"));
    if (actorsDatabase.isPresent() && journal != Journal.JDBC) {
      actors.problem("database", "applies only to converge.actors.journal = jdbc");
    }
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

  /** Reports a journal that the node's database cannot provide. */
  public void checkJournal(Section actors, DatabaseConfig own, boolean isWorker) {
    if (isWorker && actorsDatabase.isPresent()) {
      actors.problem(
          "database", "does not apply to a worker, which uses its region's first database");
    } else if (usesJdbcJournal()
        && actorsDatabase.isEmpty()
        && own.kind() != DatabaseConfig.Kind.POSTGRESQL) {
      actors.problem("journal", JDBC_NEEDS);
    }
  }

  /**
   * Reads a node's settings, with defaults for the keys that they lack.
   *
   * @throws IllegalArgumentException if a value is invalid
   */
  public static NetworkConfig from(Config settings) {
    Config all =
        settings
            .withFallback(ReferenceSettings.DEFAULTS)
            .resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true));
    List<Problem> problems = new ArrayList<>();
    Section converge = new Section(all.getObject("converge"), "converge", problems, _ -> {});
    NetworkConfig config = new NetworkConfig(converge.section("link"), converge.section("actors"));
    if (!problems.isEmpty()) {
      throw new IllegalArgumentException(problems.get(0).toString());
    }
    return config;
  }

  /** Returns the time without data after which a peer connection is closed. */
  public Duration silenceTimeout() {
    return silenceTimeout;
  }

  /** Returns whether a standalone node joins the Pekko cluster for plugins. */
  public boolean startsActors() {
    return startsActors;
  }

  /** Returns the host of that Pekko cluster's member; empty for the default. */
  public String actorsHost() {
    return actorsHost;
  }

  /** Returns the port of that Pekko cluster's member; 0 for any free port. */
  public int actorsPort() {
    return actorsPort;
  }

  /** Returns whether persistent actors on a plain node use {@code pekko-persistence-jdbc}. */
  public boolean usesJdbcJournal() {
    return journal == Journal.JDBC;
  }

  /** Returns the database of that journal if all nodes share one. */
  public Optional<DatabaseConfig> actorsDatabase() {
    return actorsDatabase;
  }
}
