package dev.converge.node.storage;

import dev.converge.replica.journal.BaseSchema;
import dev.converge.replica.journal.DatabaseAddress;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The stored form of a server's JDBC URL, which has no credentials. All servers of a region use
 * those of the first.
 */
final class ServerUrl {
  private static final List<String> SECRET = List.of("user=", "password=", "sslpassword=");
  private static final Pattern HOSTS = Pattern.compile("^jdbc:postgresql://([^/?]*)");

  private ServerUrl() {}

  static String stored(String url) {
    return with(
        DatabaseAddress.shown(url), options(url).filter(option -> !isSecret(option)).toList());
  }

  /** Returns a URL for display: without options, except for its schema. */
  static String shown(String url) {
    String schema = BaseSchema.named(DatabaseAddress.postgresql(url, "", ""));
    return DatabaseAddress.shown(url) + (schema == null ? "" : "?currentSchema=" + schema);
  }

  /** Returns whether two URLs differ at most in options other than the schema. */
  static boolean isAlike(String one, String other) {
    return hosts(one).equals(hosts(other)) && path(one).equals(path(other));
  }

  /** Returns whether two URLs name the same database and schema, and have a host in common. */
  static boolean overlaps(String one, String other) {
    return !Collections.disjoint(hosts(one), hosts(other)) && path(one).equals(path(other));
  }

  private static Set<String> hosts(String url) {
    Matcher hosts = HOSTS.matcher(shown(url));
    return Stream.of((hosts.lookingAt() ? hosts.group(1) : "localhost").split(",", -1))
        .map(host -> host.toLowerCase(Locale.ROOT).replaceFirst(":5432$", ""))
        .collect(Collectors.toSet());
  }

  private static String path(String url) {
    return HOSTS.matcher(shown(url)).replaceFirst("");
  }

  static DatabaseAddress address(String stored, DatabaseAddress first) {
    String url = with(stored, credentials(first.url()));
    return DatabaseAddress.postgresql(url, first.user(), first.password())
        .flushing(first.flushed());
  }

  /** Returns whether a URL has credentials that the first server's would not replace. */
  static boolean hasOwnCredentials(String url, DatabaseAddress first) {
    return !credentials(first.url()).containsAll(credentials(url));
  }

  private static List<String> credentials(String url) {
    return options(url).filter(ServerUrl::isSecret).toList();
  }

  private static boolean isSecret(String option) {
    return SECRET.stream().anyMatch(option::startsWith);
  }

  private static Stream<String> options(String url) {
    int question = url.indexOf('?');
    return question < 0 ? Stream.of() : Stream.of(url.substring(question + 1).split("&", -1));
  }

  private static String with(String url, List<String> options) {
    return options.isEmpty()
        ? url
        : url + (url.contains("?") ? "&" : "?") + String.join("&", options);
  }
}
