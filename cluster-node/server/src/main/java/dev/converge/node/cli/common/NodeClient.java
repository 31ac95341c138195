package dev.converge.node.cli.common;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.converge.client.ConvergeClient;
import dev.converge.client.NoAnswerException;
import dev.converge.node.security.CaCertificates;
import dev.converge.replica.threads.Failures;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * The commands' adapter for {@link ConvergeClient}: applies their options, and turns failures into
 * messages that name the option to change.
 */
public final class NodeClient {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** Includes the TLS handshake, which takes a new JVM several seconds on a busy machine. */
  private static final Duration CONNECT = Duration.ofSeconds(10);

  private final Duration limit;
  private final HttpClient http;
  private final Optional<String> token;

  /**
   * A response of any status.
   *
   * @param body JSON null if the body is not JSON
   */
  public record Response(int status, JsonNode body) {
    public boolean isSuccess() {
      return status >= 200 && status < 300;
    }

    /** Returns the detail of the problem document. */
    public String detail() {
      String detail = body.path("detail").asText("unexpected HTTP status " + status);
      return status == 401
          ? detail + " (pass a token with --token-file or CONVERGE_TOKEN)"
          : detail;
    }
  }

  /**
   * Creates a client.
   *
   * @param limit the response timeout
   * @param token the caller's bearer token, if any
   * @param authorities a PEM file with the trusted CA certificates; empty for the JVM's trust store
   * @throws CommandFailedException if the file cannot be read
   */
  NodeClient(Duration limit, Optional<String> token, Optional<Path> authorities)
      throws CommandFailedException {
    this.limit = limit;
    this.token = token;
    HttpClient.Builder builder =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT);
    if (authorities.isPresent()) {
      try {
        builder.sslContext(CaCertificates.trusting(authorities.get()));
      } catch (IOException e) {
        throw new CommandFailedException("Cannot read the CA certificates: " + e.getMessage());
      }
    }
    this.http = builder.build();
  }

  /** Returns a builder for a client of {@code node} alone, with the command's options. */
  public ConvergeClient.Builder builder(URI node) {
    return ConvergeClient.builder()
        .nodes(List.of(node))
        .http(http)
        .token(token.orElse(""))
        .timeout(limit)
        .attemptTimeout(limit);
  }

  /**
   * Sends a GET request. The future fails with an {@link IOException} that has a message for the
   * user if the node does not respond.
   */
  public CompletableFuture<Response> getAsync(URI node, String path) {
    return call(node, "GET", path, null);
  }

  /** Calls {@link #getAsync} and waits for the response. */
  public Response get(URI node, String path) throws IOException {
    return await(getAsync(node, path));
  }

  /** Sends {@code body}; otherwise as {@link #get}. */
  public Response post(URI node, String path, JsonNode body) throws IOException {
    return await(call(node, "POST", path, body));
  }

  /** Deletes a resource; otherwise as {@link #get}. */
  public Response delete(URI node, String path) throws IOException {
    return await(call(node, "DELETE", path, null));
  }

  /**
   * Streams the body of a response.
   *
   * @throws IOException if the node does not respond, or the status is not 200; the message says
   *     why
   */
  public InputStream download(URI node, String path) throws IOException {
    HttpResponse<InputStream> response =
        await(send(node, "GET", path, null, BodyHandlers.ofInputStream()));
    if (response.statusCode() != 200) {
      try (InputStream body = response.body()) {
        throw new IOException(
            "returned an error: " + response(response.statusCode(), body.readAllBytes()).detail());
      }
    }
    return response.body();
  }

  /**
   * Sends a request with headers and waits for the complete response, whatever its status.
   *
   * @throws IOException if the node does not respond; its cause is the client's exception
   */
  public HttpResponse<byte[]> exchange(
      URI node, String method, String path, Map<String, String> headers, @Nullable JsonNode body)
      throws IOException {
    CompletableFuture<HttpResponse<byte[]>> response =
        builder(node)
            .build()
            .send(method, path, headers, body, BodyHandlers.ofByteArray())
            .toCompletableFuture();
    try {
      // The client's timeout covers only the headers, and a node can also stall in the body.
      return response.orTimeout(2 * limit.toMillis(), TimeUnit.MILLISECONDS).join();
    } catch (CompletionException e) {
      throw new IOException(reason(e), Failures.cause(e));
    }
  }

  private CompletableFuture<Response> call(
      URI node, String method, String path, @Nullable JsonNode body) {
    return send(node, method, path, body, BodyHandlers.ofByteArray())
        .thenApply(response -> response(response.statusCode(), response.body()));
  }

  private <T> CompletableFuture<HttpResponse<T>> send(
      URI node,
      String method,
      String path,
      @Nullable JsonNode body,
      HttpResponse.BodyHandler<T> handler) {
    // The connections belong to the shared HttpClient, so this client needs no closing.
    return builder(node)
        .build()
        .send(method, path, body, handler)
        .toCompletableFuture()
        .exceptionally(error -> {
          throw new CompletionException(new IOException(reason(error), error));
        });
  }

  private static Response response(int status, byte[] body) {
    try {
      return new Response(status, JSON.readTree(body));
    } catch (IOException e) {
      return new Response(status, JSON.nullNode());
    }
  }

  private static <T> T await(CompletableFuture<T> response) throws IOException {
    try {
      return response.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException io) {
        throw io;
      }
      throw e;
    }
  }

  private String reason(Throwable e) {
    Throwable cause = Failures.cause(e);
    Throwable inner = cause.getCause();
    if (cause instanceof NoAnswerException && inner != null) {
      cause = inner;
    }
    switch (cause) {
      case HttpTimeoutException _, TimeoutException _ -> {
        return "did not respond within " + limit.toSeconds() + " s";
      }
      case ConnectException _ -> {
        return "is unreachable: connection failed; check the URL and that the node is running";
      }
      case SSLHandshakeException _ -> {
        return "is not trusted: "
            + cause.getMessage()
            + "; pass its CA certificate with --ca or CONVERGE_CA";
      }
      default -> {}
    }
    String message = cause.getMessage();
    return "did not respond: " + (message == null ? cause.getClass().getSimpleName() : message);
  }
}
