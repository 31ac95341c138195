package dev.converge.node.config;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The allowed origins, host names and limits of a node's HTTP API. Immutable.
 *
 * @param maxStreams how many streams of changes are served at once; beyond it the answer is 429
 * @param origins whose pages may use the API from a browser, such as {@code https://shop.example};
 *     those that the node serves itself always may
 * @param names host names, in lower case, by which browsers may know a node that listens on
 *     loopback; {@code localhost} and addresses always do
 * @param rates how often each may ask
 */
public record HttpAccess(int maxStreams, Set<String> origins, Set<String> names, RateConfig rates) {
  /** The defaults of {@code reference-converge.conf}. */
  public static final HttpAccess DEFAULT = new HttpAccess(4_096, Set.of(), Set.of());

  public HttpAccess {
    origins = Set.copyOf(origins);
    names = Set.copyOf(names);
  }

  /** Creates settings with the default rates. */
  public HttpAccess(int maxStreams, Set<String> origins, Set<String> names) {
    this(maxStreams, origins, names, RateConfig.DEFAULT);
  }

  /** Returns a copy that also accepts this node's host name from the cluster's list. */
  HttpAccess knownAs(String host) {
    Set<String> all = new HashSet<>(names);
    all.add(host.toLowerCase(Locale.ROOT));
    return new HttpAccess(maxStreams, origins, all, rates);
  }

  /** Reads it from {@code converge.http}. */
  static HttpAccess of(Section http) {
    int maxStreams =
        http.number("max-streams", 1, 1_000_000, "must be a whole number from 1 to 1000000");
    List<String> origins =
        http.texts(
            "origins",
            text ->
                text.matches(
                    "https?://[a-z0-9.-]+(:[0-9]{1,5})?|https?://\\[[0-9a-f:]+](:[0-9]{1,5})?"),
            "must be a list of origins such as https://shop.example, in lower case, without a"
                + " path");
    List<String> names =
        http.texts(
            "names",
            text -> text.matches("[a-z0-9]([a-z0-9.-]*[a-z0-9])?"),
            "must be a list of host names such as shop.example, in lower case, without a port");
    return new HttpAccess(maxStreams, Set.copyOf(origins), Set.copyOf(names), RateConfig.of(http));
  }
}
