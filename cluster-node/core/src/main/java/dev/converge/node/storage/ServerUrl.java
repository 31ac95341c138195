package dev.converge.node.storage;

import dev.converge.pekko.journal.BaseSchema;
import dev.converge.pekko.journal.DatabaseAddress;
import java.util.List;
import java.util.stream.Stream;

/**
 * The stored form of a server's JDBC URL, which has no credentials. All servers of a region use
 * those of the first.
 */
final class ServerUrl {
  private static final List<String> SECRET = List.of("user=", "password=", "sslpassword=");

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
