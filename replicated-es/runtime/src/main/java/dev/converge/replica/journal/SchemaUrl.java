package dev.converge.replica.journal;

import dev.converge.replica.journal.database.SchemaTables;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The option {@code currentSchema} of a PostgreSQL URL, and the schema names of partitions. */
final class SchemaUrl {
  private static final String OPTION = "currentSchema=";
  private static final Pattern QUOTED = Pattern.compile("\"((?:[^\"]|\"\")+)\"");
  private static final Pattern OF_PARTITION = Pattern.compile(".+_p\\d{1,2}");

  /** What remains of PostgreSQL's 63 bytes beside the longest suffix, that of a former schema. */
  private static final int LONGEST_BASE =
      FormerSchemas.LONGEST_NAME - ("_p63" + FormerSchemas.FORMER_INFIX + Long.MAX_VALUE).length();

  private SchemaUrl() {}

  /** Returns the URL with exactly this schema. */
  static String with(String url, String schema) {
    return base(url)
        + "?"
        + OPTION
        + URLEncoder.encode(SchemaTables.quoted(schema), StandardCharsets.UTF_8)
        + otherOptions(url).stream().map(option -> "&" + option).collect(Collectors.joining());
  }

  /** Returns the URL without a schema. */
  static String without(String url) {
    List<String> options = otherOptions(url);
    return base(url) + (options.isEmpty() ? "" : "?" + String.join("&", options));
  }

  /** Returns the schema of a URL that has the form of {@link #with}; otherwise null. */
  static @Nullable String exact(String url) {
    Matcher quoted = QUOTED.matcher(searchPath(url));
    return quoted.matches() ? unquoted(quoted) : null;
  }

  /** Returns the first schema that a URL names; null if it names none. */
  static @Nullable String named(String url) {
    String searchPath = searchPath(url);
    return searchPath.isEmpty() ? null : first(searchPath);
  }

  /**
   * Returns the name of a partition's schema.
   *
   * @throws JournalException if PostgreSQL would truncate it or the names of its former schemas
   */
  static String ofPartition(String url, int number) {
    String base = first(searchPath(url));
    if (base.getBytes(StandardCharsets.UTF_8).length > LONGEST_BASE) {
      throw new JournalException(
          "the schema name '"
              + base
              + "' is too long for a node with partitions; set currentSchema in the database URL"
              + " to a name of at most "
              + LONGEST_BASE
              + " bytes",
          null);
    }
    return base + "_p" + number;
  }

  static boolean isOfPartition(String schema) {
    return OF_PARTITION.matcher(schema).matches();
  }

  /** Returns the first schema of a search path, as PostgreSQL reads it. */
  private static String first(String searchPath) {
    Matcher quoted = QUOTED.matcher(searchPath);
    if (quoted.lookingAt()) {
      return unquoted(quoted);
    }
    StringBuilder name = new StringBuilder();
    // PostgreSQL folds only ASCII letters.
    searchPath
        .split(",", 2)[0]
        .strip()
        .chars()
        .forEach(c -> name.append((char) (c < 0x80 ? Character.toLowerCase(c) : c)));
    return name.length() == 0 ? "public" : name.toString();
  }

  private static String unquoted(Matcher quoted) {
    return quoted.group(1).replace("\"\"", "\"");
  }

  /** Returns the option's value, or an empty string. The driver uses its last occurrence. */
  private static String searchPath(String url) {
    String value = "";
    for (String option : options(url)) {
      if (option.startsWith(OPTION)) {
        value = URLDecoder.decode(option.substring(OPTION.length()), StandardCharsets.UTF_8);
      }
    }
    return value.strip();
  }

  private static String base(String url) {
    return url.split("\\?", 2)[0];
  }

  private static List<String> options(String url) {
    int question = url.indexOf('?');
    return question < 0 ? List.of() : Arrays.asList(url.substring(question + 1).split("&"));
  }

  private static List<String> otherOptions(String url) {
    return options(url).stream().filter(option -> !option.startsWith(OPTION)).toList();
  }
}
