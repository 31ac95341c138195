package dev.converge.examples;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * A client for one node's HTTP API. Calls are asynchronous and fail with a {@link NodeException} if
 * the node returns an error. A request that the node did not accept (status 429 or 503, or
 * connection refused) is retried for several seconds. A request whose outcome is unknown is not
 * retried, because an operation such as an increment could be applied twice.
 *
 * <p>Immutable and thread-safe.
 */
public final class NodeClient {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int TRIES = 10;
  private static final long LONGEST_PAUSE_SECONDS = 5;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final URI url;
  private final HttpClient http;

  /** Creates a client for the node at {@code url}. Several clients can share one {@code http}. */
  public NodeClient(URI url, HttpClient http) {
    this.url = url;
    this.http = http;
  }

  /** Creates an HTTP client with the settings that the examples use. */
  public static HttpClient newHttpClient() {
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .connectTimeout(Duration.ofSeconds(5))
        .build();
  }

  /** Returns the node's URL. */
  public URI url() {
    return url;
  }

  /** Sends a GET request and returns the response body. */
  public CompletableFuture<JsonNode> get(String path) {
    return call(request(path).GET().build());
  }

  /** Sends {@code body} as JSON in a POST request and returns the response body. */
  public CompletableFuture<JsonNode> post(String path, Map<String, ?> body) {
    try {
      return call(
          request(path)
              .header("Content-Type", "application/json")
              .POST(BodyPublishers.ofString(JSON.writeValueAsString(body)))
              .build());
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("cannot serialize the request body as JSON: " + body, e);
    }
  }

  /** Sends a DELETE request and returns the response body, which is usually empty. */
  public CompletableFuture<JsonNode> delete(String path) {
    return call(request(path).DELETE().build());
  }

  /** Percent-encodes a string as one path segment. */
  public static String segment(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(url.resolve(path)).timeout(TIMEOUT);
  }

  private CompletableFuture<JsonNode> call(HttpRequest request) {
    return attempt(request, TRIES).thenApply(response -> read(request, response));
  }

  private CompletableFuture<HttpResponse<String>> attempt(HttpRequest request, int tries) {
    return http.sendAsync(request, BodyHandlers.ofString())
        .handle(
            (response, failure) -> {
              boolean untaken =
                  failure == null
                      ? response.statusCode() == 503 || response.statusCode() == 429
                      : cause(failure) instanceof ConnectException;
              if (untaken && tries > 1) {
                long pause = failure == null ? pauseSeconds(response) : 1;
                return CompletableFuture.supplyAsync(
                        () -> attempt(request, tries - 1),
                        CompletableFuture.delayedExecutor(pause, TimeUnit.SECONDS))
                    .thenCompose(again -> again);
              }
              return failure == null
                  ? CompletableFuture.completedFuture(response)
                  : CompletableFuture.<HttpResponse<String>>failedFuture(cause(failure));
            })
        .thenCompose(next -> next);
  }

  private static long pauseSeconds(HttpResponse<String> response) {
    String value = response.headers().firstValue("Retry-After").orElse("1");
    return value.matches("[0-9]{1,4}")
        ? Math.min(LONGEST_PAUSE_SECONDS, Math.max(1, Long.parseLong(value)))
        : 1;
  }

  private static Throwable cause(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }

  private static JsonNode read(HttpRequest request, HttpResponse<String> response) {
    JsonNode body = MissingNode.getInstance();
    try {
      body = JSON.readTree(response.body());
    } catch (JsonProcessingException e) {
      // An error response without a problem document is reported by its status code only.
    }
    if (response.statusCode() / 100 == 2) {
      return body;
    }
    throw new NodeException(
        response.statusCode(),
        String.format(
            "%s %s: %d %s",
            request.method(),
            request.uri(),
            response.statusCode(),
            body.path("detail").asText(body.path("title").asText(""))));
  }
}
