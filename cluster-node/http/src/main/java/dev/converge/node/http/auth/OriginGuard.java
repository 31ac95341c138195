package dev.converge.node.http.auth;

import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.internal.HttpAccess;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.json.Json;
import dev.converge.node.load.RateLimit;
import dev.converge.replica.logging.Loggers;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;

/**
 * Prevents pages of other origins in an operator's browser from reading from or writing to the
 * node. Browsers identify the requesting page; other clients do not, and are let through.
 *
 * <p>It follows RFC 6454 ({@code Origin}) and W3C Fetch Metadata ({@code Sec-Fetch-Site}). Against
 * DNS rebinding, it also checks the host name, but only on loopback, because names with dots are
 * normal in a network.
 */
public final class OriginGuard {
  private static final Set<String> SAFE = Set.of("GET", "HEAD");

  /** The CORS headers for configured origins: everything is allowed, without cookies. */
  private static final List<HttpHeader> SHARED =
      List.of(
          new HttpHeader("Access-Control-Allow-Methods", "*"),
          // The wildcard does not cover Authorization.
          new HttpHeader("Access-Control-Allow-Headers", "*, Authorization"),
          new HttpHeader("Access-Control-Expose-Headers", "*"),
          new HttpHeader("Access-Control-Max-Age", "7200"));

  private static final Logger LOG = Loggers.of(OriginGuard.class);
  private static final int LONGEST_ORIGIN = 200;

  /** Bounds the log: a refused client retries, and anybody can send any origin. */
  private final RateLimit refusals = new RateLimit(Duration.ofSeconds(10), 5);

  private final Set<String> origins;
  private final Set<String> names;
  private final boolean checksNames;

  public OriginGuard(HttpAccess access, Endpoint endpoint) {
    this.origins = access.origins();
    this.names = new HashSet<>(access.names());
    names.add(endpoint.host().toLowerCase(Locale.ROOT));
    this.checksNames = endpoint.isLoopback();
  }

  /**
   * Checks the origin of a request.
   *
   * @throws Problem 403 if it comes, or may come, from a page of another origin
   */
  public void check(HttpRequest request) {
    String name = name(header(request, "Host").orElse(""));
    if (checksNames && !isOwnName(name)) {
      throw new Problem(
          ProblemType.UNKNOWN_HOST,
          "the host name " + name + " is not allowed; add it to converge.http.names");
    }
    boolean isRead = SAFE.contains(request.method()) && !request.isWebSocket();
    Optional<String> origin = origin(request);
    if (origin.isPresent()) {
      // Reads are safe: the browser hides the response from a page of another origin.
      if (!isRead && !isOwn(request, origin.get()) && !origins.contains(origin.get())) {
        logRefusal(origin.get());
        throw foreign("the origin " + origin.get() + " is not allowed; if you trust it, add it to");
      }
    } else if (isFromElsewhere(request) && !(isRead && isNavigation(request))) {
      throw foreign("cross-site requests require CORS; use fetch() from an origin listed in");
    }
  }

  /** Tells the operator, since a browser hides the response from the page that it refuses. */
  private void logRefusal(String origin) {
    if (refusals.take("", System.nanoTime()).isZero()) {
      LOG.warn(
          "Rejected a request from the origin {}. If you trust this origin, add it to"
              + " converge.http.origins",
          Json.text(origin.substring(0, Math.min(origin.length(), LONGEST_ORIGIN))));
    }
  }

  private static Problem foreign(String detail) {
    return new Problem(ProblemType.FOREIGN_ORIGIN, detail + " converge.http.origins");
  }

  /** Lets a page of a configured origin read the response. */
  public HttpResponse share(HttpRequest request, HttpResponse response) {
    if (origins.isEmpty()) {
      return response;
    }
    HttpResponse varying = response.addHeader(new HttpHeader("Vary", "Origin"));
    return origin(request)
        .filter(origins::contains)
        .map(origin ->
            varying
                .addHeader(new HttpHeader("Access-Control-Allow-Origin", origin))
                .addHeaders(SHARED))
        .orElse(varying);
  }

  private static boolean isFromElsewhere(HttpRequest request) {
    return header(request, "Sec-Fetch-Site")
        .filter(site -> site.equals("cross-site") || site.equals("same-site"))
        .isPresent();
  }

  /** Returns whether the request is a browser navigation. */
  private static boolean isNavigation(HttpRequest request) {
    return header(request, "Sec-Fetch-Dest").filter("document"::equals).isPresent();
  }

  /** Returns whether {@code origin} is this node's own, directly or through a proxy. */
  private static boolean isOwn(HttpRequest request, String origin) {
    int authority = origin.indexOf("://") + 3;
    String port = origin.startsWith("https:") ? ":443" : ":80";
    return authority > 2
        && List.of("Host", "X-Forwarded-Host").stream()
            .flatMap(name -> header(request, name).stream())
            .anyMatch(host ->
                withPort(host.toLowerCase(Locale.ROOT), port)
                    .equals(withPort(origin.substring(authority), port)));
  }

  private static String withPort(String host, String port) {
    return name(host).length() == host.length() ? host + port : host;
  }

  /**
   * Returns whether no outsider can own the name: it is an address, has no dot, or is reserved for
   * private use.
   */
  private boolean isOwnName(String name) {
    return name.indexOf('.') < 0
        || isAddress(name)
        || name.endsWith(".localhost")
        || name.endsWith(".internal")
        || names.contains(name);
  }

  private static boolean isAddress(String name) {
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      if (c != '.' && (c < '0' || c > '9')) {
        return false;
      }
    }
    return true;
  }

  /** Returns the host without its port, in lower case. */
  private static String name(String host) {
    int port = host.indexOf(':', host.indexOf(']') + 1);
    return (port < 0 ? host : host.substring(0, port)).toLowerCase(Locale.ROOT);
  }

  private static Optional<String> origin(HttpRequest request) {
    return header(request, "Origin").map(origin -> origin.toLowerCase(Locale.ROOT));
  }

  private static Optional<String> header(HttpRequest request, String name) {
    return request.getHeader(name).map(HttpHeader::value);
  }
}
