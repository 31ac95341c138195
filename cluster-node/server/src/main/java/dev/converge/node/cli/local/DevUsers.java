package dev.converge.node.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.replica.threads.Daemon;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * A stand-in for an identity provider, which gives any program on this machine a token for any
 * user. It runs outside the nodes, so no setting of a node can turn it on. Thread-safe.
 */
public final class DevUsers implements AutoCloseable {
  /** The settings that the application's own can override, in HOCON. */
  static final String DEFAULTS = "converge.security.jwt { email = email, groups = groups }\n";

  private static final String LOOPBACK = "(127\\.0\\.0\\.1|\\[::1]|([\\w-]+\\.)*localhost)(:\\d+)?";
  private static final Pattern LOCAL_HOST = Pattern.compile(LOOPBACK);
  private static final Pattern LOCAL_ORIGIN = Pattern.compile("https?://" + LOOPBACK);
  private static final int MAX_CLAIMS_BYTES = 16 * 1024;

  private final URI url;
  private final DevIssuer issuer;
  private final HttpServer server;
  private final String operatorToken;
  private final Function<String, Optional<Response>> pages;
  private final ExecutorService threads = Daemon.onDemand("sign-in");

  /** A response, whose body is sent in UTF-8. */
  public record Response(int status, String mediaType, String body) {}

  private DevUsers(URI url, String operatorToken, Function<String, Optional<Response>> pages)
      throws IOException {
    this.url = url;
    this.operatorToken = operatorToken;
    this.pages = pages;
    this.issuer = new DevIssuer(url);
    this.server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), url.getPort()), 0);
  }

  /**
   * Starts the server on loopback.
   *
   * @param url the issuer, below which the routes are
   * @param data the directory that keeps the operator's token
   * @param option the option that chooses the port, for errors
   * @param pages returns what else the server has at a path
   */
  public static DevUsers start(
      URI url, Path data, String option, Function<String, Optional<Response>> pages)
      throws StartupException {
    try {
      DevUsers users = new DevUsers(url, operatorTokenIn(data), pages);
      users.server.createContext("/", users::handle);
      users.server.setExecutor(users.threads);
      users.server.start();
      return users;
    } catch (IOException e) {
      throw new StartupException(
          "Cannot listen on port %s: %s. Choose another with %s."
              .formatted(url.getPort(), e.getMessage(), option),
          e);
    }
  }

  private static String operatorTokenIn(Path data) throws StartupException {
    try {
      return LocalSecurity.token(Files.createDirectories(data));
    } catch (IOException | IllegalArgumentException e) {
      throw new StartupException(
          "Cannot keep the operator's token in %s: %s. Choose another directory with --data."
              .formatted(data, e),
          e);
    }
  }

  /** Returns the settings, in HOCON, with which a node accepts the users and the operator. */
  public static String settings(URI url, Path data) {
    return """
    converge.security {
      tokens-file = %s
      jwt { issuer = "%s", jwks = "%s/keys", audience = %s, audience-claim = aud, default-role = write }
    }
    """
        .formatted(
            LocalLayout.quoted(LocalSecurity.tokensFile(data)), url, url, DevIssuer.AUDIENCE);
  }

  /** Returns the token that is exempt from the access rules. */
  public String operatorToken() {
    return operatorToken;
  }

  /** Returns the link that opens a node's console as the operator. */
  public String consoleLink(URI node) {
    return node + "/#token=" + operatorToken;
  }

  String usage() {
    return "Sign in as any user, for development only: curl -X POST " + url + "/token/ann";
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      Response response = respond(exchange);
      Headers headers = exchange.getResponseHeaders();
      headers.set("Content-Type", response.mediaType() + "; charset=utf-8");
      headers.set("Cache-Control", "no-store");
      headers.set("X-Content-Type-Options", "nosniff");
      if (exchange.getRequestMethod().equals("HEAD")) {
        exchange.sendResponseHeaders(response.status(), -1);
      } else {
        byte[] body = response.body().getBytes(UTF_8);
        exchange.sendResponseHeaders(response.status(), body.length);
        exchange.getResponseBody().write(body);
      }
    }
  }

  private Response respond(HttpExchange exchange) throws IOException {
    // A web site could otherwise obtain tokens by resolving its own name to loopback.
    String host = exchange.getRequestHeaders().getFirst("Host");
    String origin = exchange.getRequestHeaders().getFirst("Origin");
    if (host == null
        || !LOCAL_HOST.matcher(host).matches()
        || (origin != null && !LOCAL_ORIGIN.matcher(origin).matches())) {
      return text(403, "The development sign-in serves only this machine. Use localhost.");
    }
    if (origin != null) {
      exchange.getResponseHeaders().set("Access-Control-Allow-Origin", origin);
      exchange.getResponseHeaders().set("Access-Control-Allow-Headers", "Content-Type");
    }
    String path = String.valueOf(exchange.getRequestURI().getPath());
    String tokens = url.getPath() + "/token/";
    Response notFound = text(404, "Not found. " + usage());
    return switch (exchange.getRequestMethod()) {
      case "OPTIONS" -> text(200, usage());
      case "GET", "HEAD" ->
          path.equals(url.getPath() + "/keys")
              ? new Response(200, "application/json", issuer.keys())
              : pages.apply(path).orElse(notFound);
      case "POST" ->
          path.startsWith(tokens) && !path.equals(tokens)
              ? token(path.substring(tokens.length()), exchange)
              : notFound;
      default -> notFound;
    };
  }

  private Response token(String user, HttpExchange exchange) throws IOException {
    byte[] body = exchange.getRequestBody().readNBytes(MAX_CLAIMS_BYTES + 1);
    if (body.length > MAX_CLAIMS_BYTES) {
      return text(413, "The claims exceed " + MAX_CLAIMS_BYTES + " bytes. Send fewer.");
    }
    String remedy = "Send no body, or a JSON object with claims.";
    try {
      return (body.length == 0 ? Json.object() : Json.read(body)) instanceof ObjectNode claims
          ? text(200, issuer.token(user, claims))
          : text(400, "The body is not an object. " + remedy);
    } catch (BadInputException e) {
      return text(400, "The body cannot be read: " + e.getMessage() + ". " + remedy);
    }
  }

  private static Response text(int status, String body) {
    return new Response(status, "text/plain", body);
  }

  /** Stops the server. Idempotent. */
  @Override
  public synchronized void close() {
    if (!threads.isShutdown()) {
      server.stop(0);
      threads.shutdown();
    }
  }
}
