package dev.converge.node.config.internal;

import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.DatabaseConfig.Durability;
import dev.converge.node.config.DatabaseConfig.Kind;
import dev.converge.node.config.EntitiesConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.replica.postgres.PasswordFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads {@code converge.entities} and {@code converge.database}. */
public final class StorageKeys {
  private static final String POSTGRESQL_URL = "jdbc:postgresql:";

  private static final int MAX_PREFIX = 512;
  private static final int MAX_RULES = 100;

  private StorageKeys() {}

  public static EntitiesConfig entities(Section section) {
    Duration idleTime =
        section.duration(
            "idle-time",
            Duration.ofSeconds(1),
            Duration.ofDays(1),
            "must be a duration from 1s to 1d");
    int maxLive =
        section.number("max-live", 100, 10_000_000, "must be an integer from 100 to 10000000");
    Duration askTimeout =
        section.duration(
            "ask-timeout",
            Duration.ofMillis(100),
            Duration.ofMinutes(1),
            "must be a duration from 100ms to 1m");
    // Only validated here: the entities read these two from their actor system's settings.
    section.number("max-waiting", 1_000, 1_000_000, "must be an integer from 1000 to 1000000");
    section.duration(
        "hook-timeout",
        Duration.ofMillis(100),
        Duration.ofHours(1),
        "must be a duration from 100ms to 1h");
    Duration promiseInterval =
        section.duration(
            "promise-interval",
            Duration.ofMillis(10),
            Duration.ofMinutes(1),
            "must be a duration from 10ms to 1m");
    Duration retention =
        section.lifetime(
            "retention",
            Duration.ZERO,
            Duration.ofHours(1),
            Duration.ofDays(36_500),
            "must be a duration such as 7d; 0s for none");
    section.duration(
        "offline-horizon",
        Duration.ofHours(1),
        Duration.ofDays(3_650),
        "must be a duration from 1h to 3650d");
    Optional<Path> archive =
        section.has("archive") ? Optional.of(section.folder("archive")) : Optional.empty();
    Path plugins = section.folder("plugins");
    Map<String, EntitiesConfig.Levels> levels = levels(section.section("levels"));
    List<String> crdtTypes =
        section.texts(
            "crdt-types",
            EntitiesConfig.CRDT_TYPES::contains,
            "must be a list of value, text, list, claim, ydoc, lease, escrow");
    section.finish();
    return new EntitiesConfig(
        idleTime,
        maxLive,
        askTimeout,
        promiseInterval,
        retention,
        archive,
        plugins,
        levels,
        crdtTypes);
  }

  /** Reads the levels by type name. The types are not known until the plug-ins are loaded. */
  private static Map<String, EntitiesConfig.Levels> levels(Section section) {
    Map<String, EntitiesConfig.Levels> levels = new HashMap<>();
    for (String type : section.names()) {
      Section level = section.section(type);
      String write =
          level.has("write")
              ? level.text(
                  "write",
                  text -> text.matches("local|majority|final|[1-9]\\d{0,4}"),
                  "must be local, majority, final, or a positive number of replicas",
                  "local")
              : EntitiesConfig.Levels.OF_TYPE;
      String read =
          level.has("read")
              ? level.text(
                  "read",
                  text -> text.matches("local|session|majority|linearizable"),
                  "must be local, session, majority or linearizable",
                  "local")
              : EntitiesConfig.Levels.OF_TYPE;
      level.finish();
      levels.put(type, new EntitiesConfig.Levels(write, read));
    }
    return levels;
  }

  /** Reads the value size limit, which must hold at least one write. */
  public static int maxValue(Section store) {
    return (int) store.bytes("max-value", 1 << 20, 1 << 30, "must be a size from 1 MiB to 1 GiB");
  }

  public static List<NodeConfig.Expiry> expiry(Section store) {
    List<NodeConfig.Expiry> rules = new ArrayList<>();
    Set<String> prefixes = new HashSet<>();
    for (Section entry : store.sections("expiry")) {
      String prefix =
          entry.text(
              "prefix",
              text -> text.length() <= MAX_PREFIX,
              "must be a key prefix of at most " + MAX_PREFIX + " characters",
              "");
      Duration after =
          entry.lifetime(
              "after",
              Duration.ofMillis(100),
              Duration.ofSeconds(1),
              Duration.ofDays(36_500),
              "must be a duration from 100ms to 36500d");
      entry.finish();
      if (!prefixes.add(prefix)) {
        entry.problem("prefix", "must be unique; \"" + prefix + "\" is already in the list");
      }
      rules.add(new NodeConfig.Expiry(prefix, after));
    }
    if (rules.size() > MAX_RULES) {
      store.problem("expiry", "must have at most " + MAX_RULES + " rules, not " + rules.size());
    }
    return rules;
  }

  static boolean isPostgresqlUrl(String text) {
    return text.startsWith(POSTGRESQL_URL) && text.length() > POSTGRESQL_URL.length();
  }

  private static Kind kind(Section section) {
    if (!section.is("kind", "h2")) {
      return section.choice("kind", Kind.values());
    }
    section.problem(
        "kind",
        "can no longer be h2; delete the setting, and the node migrates its H2 files to SQLite at"
            + " its next start");
    return Kind.SQLITE;
  }

  /** Reads the database; {@code regionUrl} stands in for a missing URL. */
  public static DatabaseConfig database(Section section, Optional<String> regionUrl) {
    Kind kind = kind(section);
    Durability durability = section.choice("durability", Durability.values());
    if (kind != Kind.POSTGRESQL) {
      for (String key : List.of("url", "user", "password", "password-file")) {
        if (section.has(key)) {
          section.problem(
              key,
              "applies only to kind = postgresql; embedded databases are always stored in"
                  + " converge.node.data-dir");
        }
      }
      section.finish();
      return new DatabaseConfig(kind, "", "", "", durability);
    }
    String url =
        regionUrl.isPresent() && !section.has("url")
            ? regionUrl.get()
            : section.text(
                "url",
                StorageKeys::isPostgresqlUrl,
                "must be a JDBC URL such as jdbc:postgresql://host:5432/name, of a database"
                    + " that only this node uses",
                "");
    return server(section, url, durability);
  }

  /** Reads the credentials for a PostgreSQL server, which end its section. */
  static DatabaseConfig server(Section section, String url, Durability durability) {
    String user =
        section.text("user", text -> !text.isBlank(), "must be the name of a database user", "");
    String password =
        section.has("password") ? section.text("password", _ -> true, "must be a string", "") : "";
    if (section.has("password-file")) {
      password = passwordFile(section);
    }
    section.finish();
    return new DatabaseConfig(Kind.POSTGRESQL, url, user, password, durability);
  }

  private static String passwordFile(Section section) {
    Path file = section.path("password-file", "must be the path of a file");
    if (section.has("password")) {
      section.problem("password-file", "cannot be combined with password; remove one of them");
    }
    return PasswordFile.reference(file);
  }
}
