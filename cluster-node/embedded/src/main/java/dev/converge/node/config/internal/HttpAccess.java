package dev.converge.node.config.internal;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The allowed origins, host names and limits of a node's HTTP API. Immutable.
 *
 * @param maxStreams the maximum number of concurrent change streams; further streams get 429
 * @param origins the browser origins that may use the API (CORS), such as {@code
 *     https://shop.example}; the node's own origin is always allowed
 * @param names the host names, in lower case, that a node on loopback accepts; {@code localhost}
 *     and IP addresses are always accepted
 * @param rates the per-caller rate limits
 */
public record HttpAccess(int maxStreams, Set<String> origins, Set<String> names, RateConfig rates) {
  /** The defaults of {@code reference-converge.conf}. */
  public static final HttpAccess DEFAULT = new HttpAccess(4_096, Set.of(), Set.of());

  public HttpAccess {
    origins = Set.copyOf(origins);
    names = Set.copyOf(names);
  }

  /** Creates settings with the default rate limits. */
  public HttpAccess(int maxStreams, Set<String> origins, Set<String> names) {
    this(maxStreams, origins, names, RateConfig.DEFAULT);
  }

  /** Returns a copy that also accepts this node's host name from the cluster's list. */
  public HttpAccess knownAs(String host) {
    Set<String> all = new HashSet<>(names);
    all.add(host.toLowerCase(Locale.ROOT));
    return new HttpAccess(maxStreams, origins, all, rates);
  }

  /** Reads it from {@code converge.http}. */
  public static HttpAccess of(Section http) {
    int maxStreams =
        http.number("max-streams", 1, 1_000_000, "must be an integer from 1 to 1000000");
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
