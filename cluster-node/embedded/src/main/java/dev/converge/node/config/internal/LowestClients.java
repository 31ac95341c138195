package dev.converge.node.config.internal;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The minimum version of each application that may sync. Unlisted applications are not restricted.
 *
 * @param entries application names with versions, such as {@code till/2.4}
 */
public record LowestClients(List<String> entries) {
  private static final Pattern VERSION = Pattern.compile("v?(\\d{1,18}(?:\\.\\d{1,18}){0,7})");
  private static final Pattern ENTRY = Pattern.compile("[^/\\s]+/" + VERSION);
  private static final String RULE =
      "must be a list of names with versions, such as [\"till/2.4\"]";

  /** Allows all applications to sync. */
  public static final LowestClients ANY = new LowestClients(List.of());

  /**
   * Validates the entries.
   *
   * @throws IllegalArgumentException if an entry lacks a name or a version
   */
  public LowestClients {
    entries = List.copyOf(entries);
    if (!entries.stream().allMatch(ENTRY.asMatchPredicate())) {
      throw new IllegalArgumentException(entries + " " + RULE);
    }
  }

  public static LowestClients of(Section edge) {
    return new LowestClients(edge.texts("lowest-clients", ENTRY.asMatchPredicate(), RULE));
  }

  /**
   * Returns the name and minimum version to upgrade to, or empty if the application may sync.
   *
   * @param client the application's name and version, separated by a slash or a space
   */
  public Optional<String> upgradeFor(String client) {
    String[] own = client.split("[/ ]", 2);
    return entries.stream()
        .map(entry -> entry.split("/"))
        .filter(lowest ->
            lowest[0].equals(own[0])
                && Arrays.compare(numbers(own.length < 2 ? "" : own[1]), numbers(lowest[1])) < 0)
        .map(lowest -> String.join(" ", lowest))
        .findFirst();
  }

  /** Reads the numbers at the start of a version, without trailing zeros: 2.4.0 equals 2.4. */
  private static long[] numbers(String version) {
    Matcher start = VERSION.matcher(version);
    return start.lookingAt()
        ? Stream.of(start.group(1).replaceFirst("(\\.0+)+$", "").split("\\."))
            .mapToLong(Long::parseLong)
            .toArray()
        : new long[0];
  }
}
