package dev.converge.examples.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.converge.node.lifecycle.StartupException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serves the application's committed build and the demo sign-in, on loopback only. */
final class DemoServer implements AutoCloseable {
  static final String LOOPBACK = "127.0.0.1";
  static final String KEYS_PATH = "/demo/keys";

  private static final String TOKEN_PATH = "/demo/token/";

  /** The node's URL in the build's {@code index.html}. */
  private static final Pattern DEFAULT_NODE = Pattern.compile("http://127\\.0\\.0\\.1:\\d+");

  private static final Pattern OWN_HOST = Pattern.compile("(127\\.0\\.0\\.1|localhost)(:\\d+)?");
  private static final Pattern FILE = Pattern.compile("/[\\w-]+\\.(\\w+)");
  private static final String TEXT = "text/plain";
  private static final Map<String, String> MEDIA_TYPES =
      Map.of(
          "html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");

  private final Class<?> application;
  private final HttpServer server;
  private final DemoIssuer issuer;
  private final URI node;
  private final AtomicBoolean isClosed = new AtomicBoolean();

  private record Response(int status, String mediaType, String body) {}

  private DemoServer(Class<?> application, HttpServer server, DemoIssuer issuer, URI node) {
    this.application = application;
    this.server = server;
    this.issuer = issuer;
    this.node = node;
  }

  /** Serves the resources in {@code dist} next to the class {@code application}. */
  static DemoServer start(Class<?> application, int port, DemoIssuer issuer, URI node)
      throws StartupException {
    HttpServer server;
    try {
      server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    } catch (IOException e) {
      throw new StartupException(
          "Cannot listen on port " + port + ": " + e.getMessage() + ". Choose another with --port.",
          e);
    }
    DemoServer started = new DemoServer(application, server, issuer, node);
    server.createContext("/", started::handle);
    server.start();
    return started;
  }

  static URI urlOf(int port) {
    return URI.create("http://" + LOOPBACK + ":" + port);
  }

  URI url() {
    return urlOf(server.getAddress().getPort());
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
    if (host == null || !OWN_HOST.matcher(host).matches()) {
      return new Response(403, TEXT, "This demo only responds at " + url() + ".");
    }
    String method = exchange.getRequestMethod();
    String path = String.valueOf(exchange.getRequestURI().getPath());
    if (method.equals("POST") && path.startsWith(TOKEN_PATH)) {
      return issuer
          .userToken(path.substring(TOKEN_PATH.length()))
          .map(token -> new Response(200, TEXT, token))
          .orElseGet(() -> new Response(404, TEXT, "There is no such demo user."));
    }
    if (!method.equals("GET") && !method.equals("HEAD")) {
      return notFound();
    }
    return path.equals(KEYS_PATH)
        ? new Response(200, "application/json", issuer.keys())
        : file(path.equals("/") ? "/index.html" : path);
  }

  private Response file(String path) throws IOException {
    Matcher name = FILE.matcher(path);
    if (!name.matches()) {
      return notFound();
    }
    try (InputStream stream = application.getResourceAsStream("dist" + path)) {
      if (stream == null) {
        return notFound();
      }
      String content = new String(stream.readAllBytes(), UTF_8);
      return new Response(
          200,
          MEDIA_TYPES.getOrDefault(name.group(1), TEXT),
          path.equals("/index.html")
              ? DEFAULT_NODE.matcher(content).replaceFirst(node.toString())
              : content);
    }
  }

  private static Response notFound() {
    return new Response(404, TEXT, "Not found. The application is at /.");
  }

  @Override
  public void close() {
    if (!isClosed.getAndSet(true)) {
      server.stop(0);
    }
  }
}
