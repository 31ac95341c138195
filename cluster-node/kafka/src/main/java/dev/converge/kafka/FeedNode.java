package dev.converge.kafka;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.client.ConvergeClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * The feed of one node. Thread-safe.
 *
 * <p>It uses {@link ConvergeClient#send}, because {@code feedPage} does not fail over from a node
 * that responds but cannot deliver.
 */
final class FeedNode implements AutoCloseable {
  private final URI url;
  private final Settings settings;
  private final ConvergeClient client;

  FeedNode(URI url, Settings settings) {
    this.url = url;
    this.settings = settings;
    ConvergeClient.Builder builder =
        ConvergeClient.builder()
            .nodes(List.of(url))
            .token(settings.token())
            .timeout(settings.timeout());
    if (!settings.ca().isEmpty()) {
      try {
        builder.trust(Path.of(settings.ca()));
      } catch (IllegalArgumentException e) {
        throw new ConnectException(
            e.getMessage() + "; set " + Settings.CA + " to a PEM file that every worker has", e);
      }
    }
    this.client = builder.build();
  }

  /**
   * Reads a page, with the state after each event.
   *
   * @throws IOException if a later request may succeed
   * @throws ConnectException if an operator must act first
   */
  JsonNode read(String type, String cursor) throws IOException, InterruptedException {
    String query = "type=" + type + "&from=" + Envelope.percentEncoded(cursor);
    JsonNode page =
        get(type, "/v1/feed?states=true&limit=" + settings.pageSize() + "&" + query, "next");
    if (page.path("events").isEmpty() && !page.path("next").asText().equals(cursor)) {
      requireScope(type);
    }
    return page;
  }

  /** The feed omits what a token may not read, so heartbeats would move the offset past it. */
  private void requireScope(String type) throws IOException, InterruptedException {
    JsonNode session = get(type, "/v1/session", "role");
    boolean isInScope =
        !session.has("types")
            || session
                .path("types")
                .valueStream()
                .map(scope -> scope.asText().split(":", 2)[0])
                .anyMatch(name -> name.isEmpty() || name.equals("*") || name.equals(type));
    if (!isInScope) {
      throw refusal(
          type,
          "at %s, the scopes of the token '%s' do not include it"
              .formatted(url, session.path("name").asText()),
          remedy(403, ""));
    }
  }

  /** Returns a successful response, which must have a string in {@code field}. */
  private JsonNode get(String type, String path, String field)
      throws IOException, InterruptedException {
    HttpResponse<byte[]> response = send(path);
    int status = response.statusCode();
    JsonNode body = parsed(response.body());
    if (status == 200 && body.path(field).isTextual()) {
      return body;
    }
    String problem =
        "%s responded with %s (%s)"
            .formatted(url, status, body.path("detail").asText("not a node's response"));
    if (status >= 500 || status == 408 || status == 429 || !body.path("detail").isTextual()) {
      throw new IOException(problem);
    }
    throw refusal(type, problem, remedy(status, body.path("parameter").asText()));
  }

  private HttpResponse<byte[]> send(String path) throws IOException, InterruptedException {
    CompletableFuture<HttpResponse<byte[]>> response =
        client.send("GET", path, null, BodyHandlers.ofByteArray()).toCompletableFuture();
    try {
      // The client's timeout ends with the headers.
      return response.get(settings.timeout().toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new IOException(url + " did not respond within " + Settings.TIMEOUT, e);
    } catch (ExecutionException e) {
      for (Throwable cause = e; cause != null; cause = cause.getCause()) {
        if (cause instanceof CertificateException) {
          throw new ConnectException(
              "the certificate of %s is not trusted (%s). Set %s to the cluster's ca.crt, use a host name that the certificate lists, and restart the task"
                  .formatted(url, cause.getMessage(), Settings.CA),
              e);
        }
      }
      throw new IOException(e.getCause() == null ? e.toString() : e.getCause().getMessage(), e);
    } finally {
      response.cancel(true);
    }
  }

  /** A proxy's error page is not JSON, and says nothing about the node behind it. */
  private static JsonNode parsed(byte[] body) {
    try {
      return Json.read(body);
    } catch (IOException e) {
      return Json.object();
    }
  }

  private static String remedy(int status, String parameter) {
    if (status == 410 || parameter.equals("from")) {
      return "The stored offset cannot be continued. To publish all current states again, stop the"
          + " connector, reset its offsets and resume it";
    }
    if (status == 401 || status == 403) {
      return "Set " + Settings.TOKEN + " to a token with the role read for this type";
    }
    return parameter.equals("type")
        ? "Correct " + Settings.TYPES + ", or deploy the type and restart the task"
        : "Check that "
            + Settings.URLS
            + " lists Converge nodes of the same release as this connector";
  }

  private static ConnectException refusal(String type, String problem, String remedy) {
    return new ConnectException(
        "cannot read the feed of type '%s': %s. %s".formatted(type, problem, remedy));
  }

  @Override
  public void close() {
    client.close();
  }
}
