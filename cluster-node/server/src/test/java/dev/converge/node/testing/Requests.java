package dev.converge.node.testing;

import static dev.converge.node.testing.Waits.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.cluster.internal.HttpCalls;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Objects;
import javax.net.ssl.SSLContext;

/** HTTP requests to the nodes of tests, with the timeout of {@link Waits}. */
public final class Requests {
  public static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private Requests() {}

  /** Returns a new HTTP/1.1 client for TLS, with connections of its own. */
  public static HttpClient client(SSLContext tls) {
    return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(tls).build();
  }

  /** An HTTP response and its context token. */
  public record Response(int status, JsonNode body, String context) {
    public static Response of(int status, byte[] body, String context) {
      return new Response(status, body.length == 0 ? Json.object() : Json.read(body), context);
    }

    public Response expect(int expected) {
      assertThat(status).as("%s", body).isEqualTo(expected);
      return this;
    }
  }

  public static Response send(HttpRequest.Builder builder) {
    HttpRequest request = builder.timeout(LIMIT).build();
    try {
      if (request.method().equals("GET")) {
        return getOnThisThread(request);
      }
      HttpResponse<byte[]> response = HTTP.send(request, BodyHandlers.ofByteArray());
      String context = response.headers().firstValue("Converge-Context").orElse("");
      return Response.of(response.statusCode(), response.body(), context);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /**
   * Builds a request whose body is JSON with single quotes, or empty.
   *
   * @param headers names and values in turn
   */
  public static HttpRequest request(
      Endpoint to, String method, String path, String body, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://" + to + path))
            .timeout(LIMIT)
            .header("Content-Type", "application/json")
            .method(method, BodyPublishers.ofString(body.replace('\'', '"')));
    return (headers.length == 0 ? request : request.headers(headers)).build();
  }

  /** Sends a {@link #request}, for tests that need the response's headers or its exact text. */
  public static HttpResponse<String> text(
      Endpoint to, String method, String path, String body, String... headers)
      throws IOException, InterruptedException {
    return HTTP.send(request(to, method, path, body, headers), BodyHandlers.ofString());
  }

  /** Sends a {@link #request} to the host and port of a URL. */
  public static HttpResponse<String> text(
      URI to, String method, String path, String body, String... headers)
      throws IOException, InterruptedException {
    return text(new Endpoint(to.getHost(), to.getPort()), method, path, body, headers);
  }

  /** Returns the {@code Converge-Run} of the process at a URL. */
  public static String runOf(URI node) {
    return HttpCalls.send(
            HTTP,
            HttpRequest.newBuilder(node.resolve("/health/live")).timeout(LIMIT).build(),
            BodyHandlers.discarding())
        .join()
        .headers()
        .firstValue("Converge-Run")
        .orElseThrow();
  }

  /** Sends a {@link #request}, and does not decode the response. */
  public static HttpResponse<byte[]> bytes(
      Endpoint to, String method, String path, String body, String... headers)
      throws IOException, InterruptedException {
    return HTTP.send(request(to, method, path, body, headers), BodyHandlers.ofByteArray());
  }

  /** Tests make thousands of reads, and {@link HttpClient} passes each through several threads. */
  private static Response getOnThisThread(HttpRequest request) throws IOException {
    HttpURLConnection http =
        (HttpURLConnection) request.uri().toURL().openConnection(Proxy.NO_PROXY);
    http.setReadTimeout((int) LIMIT.toMillis());
    http.setRequestProperty("Accept", "*/*");
    request.headers().map().forEach((name, all) -> http.setRequestProperty(name, all.get(0)));
    int status = http.getResponseCode();
    String context = Objects.requireNonNullElse(http.getHeaderField("Converge-Context"), "");
    try (InputStream body = status < 400 ? http.getInputStream() : http.getErrorStream()) {
      return Response.of(status, body == null ? new byte[0] : body.readAllBytes(), context);
    }
  }
}
