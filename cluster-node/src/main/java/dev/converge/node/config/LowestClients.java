package dev.converge.node.config;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The oldest version of each application that may sync. Applications that it does not name may.
 *
 * @param entries such as {@code till/2.4}
 */
public record LowestClients(List<String> entries) {
  private static final Pattern VERSION = Pattern.compile("v?(\\d{1,18}(?:\\.\\d{1,18}){0,7})");
  private static final Pattern ENTRY = Pattern.compile("[^/\\s]+/" + VERSION);
  private static final String RULE =
      "must be a list of names with versions, such as [\"till/2.4\"]";

  /** Lets all applications sync. */
  public static final LowestClients ANY = new LowestClients(List.of());

  /**
   * Checks the entries.
   *
   * @throws IllegalArgumentException if one lacks its name or version
   */
  public LowestClients {
    entries = List.copyOf(entries);
    if (!entries.stream().allMatch(ENTRY.asMatchPredicate())) {
      throw new IllegalArgumentException(entries + " " + RULE);
    }
  }

  static LowestClients of(Section edge) {
    return new LowestClients(edge.texts("lowest-clients", ENTRY.asMatchPredicate(), RULE));
  }

  /**
   * Returns the name and version to install, if an application is too old.
   *
   * @param client its name and version, with a slash or a space between them
   */
  public Optional<String> upgradeFor(String client) {
    String[] own = client.split("[/ ]", 2);
    return entries.stream()
        .map(entry -> entry.split("/"))
        .filter(
            lowest ->
                lowest[0].equals(own[0])
                    && Arrays.compare(numbers(own.length < 2 ? "" : own[1]), numbers(lowest[1]))
                        < 0)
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
