package dev.converge.node.cli.local;

import com.typesafe.config.ConfigUtil;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.partition.PartitionLayout;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How the nodes of a local cluster store their data. Immutable.
 *
 * @param partitions the partition count; empty to leave it to the settings
 * @param database the JDBC URL of a PostgreSQL database, in which each node or region has a schema
 */
public record LocalStorage(OptionalInt partitions, Optional<String> database) {
  /** The storage that the settings describe. */
  public static final LocalStorage DEFAULT =
      new LocalStorage(OptionalInt.empty(), Optional.empty());

  private static final String PASSWORD = "CONVERGE_DATABASE_PASSWORD";
  private static final Pattern USER = Pattern.compile("[?&]user=([^&]+)");

  /**
   * Validates the count and the URL.
   *
   * @throws IllegalArgumentException if one is invalid, with a message for the user
   */
  public LocalStorage {
    int count = partitions.orElse(1);
    if (count < 1 || count > PartitionLayout.MAX_COUNT || Integer.bitCount(count) != 1) {
      throw new IllegalArgumentException(
          "--partitions must be 1, 2, 4, 8, 16, 32 or 64, not " + count);
    }
    if (database.isPresent() && !database.get().startsWith("jdbc:postgresql:")) {
      throw new IllegalArgumentException(
          "--database must be a JDBC URL such as jdbc:postgresql://localhost/name?user=ada");
    }
    if (database.isPresent() && database.get().contains("currentSchema=")) {
      throw new IllegalArgumentException(
          "--database must not set currentSchema, because each node or region gets its own schema");
    }
  }

  /** Returns the lines for the {@code converge} section of the schema's owner. */
  String configText(String schema) {
    StringBuilder text = new StringBuilder();
    partitions.ifPresent(count -> text.append("  partitions.count = ").append(count).append('\n'));
    if (database.isPresent()) {
      String url = database.get();
      String own = url + (url.contains("?") ? "&" : "?") + "currentSchema=" + schema;
      text.append("  database.kind = postgresql\n");
      text.append("  database.url = ").append(ConfigUtil.quoteString(own)).append('\n');
      text.append("  database.user = ").append(ConfigUtil.quoteString(user(url))).append('\n');
      text.append("  database.password = ${?" + PASSWORD + "}\n");
    }
    return text.toString();
  }

  /**
   * Creates the schemas, if there is a database.
   *
   * @param fresh whether to drop those of this or an earlier, larger cluster first
   */
  void prepare(LocalSchemas schemas, boolean fresh) throws StartupException {
    if (database.isEmpty()) {
      return;
    }
    String url = database.get();
    DatabaseAddress address =
        DatabaseAddress.postgresql(url, user(url), System.getenv().getOrDefault(PASSWORD, ""));
    schemas.prepare(address, fresh, "Check the URL, its user parameter and " + PASSWORD + ".");
  }

  /** Returns the user in the URL, or that of the operating system, as {@code psql} does. */
  private static String user(String url) {
    Matcher user = USER.matcher(url);
    return user.find()
        ? URLDecoder.decode(user.group(1), StandardCharsets.UTF_8)
        : System.getProperty("user.name", "postgres");
  }

  /** Describes the storage without the URL's password. */
  @Override
  public String toString() {
    return partitions.orElse(1)
        + " partitions in "
        + database.map(DatabaseAddress::shown).orElse("files");
  }
}
