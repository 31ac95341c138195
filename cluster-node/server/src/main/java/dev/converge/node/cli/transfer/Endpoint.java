package dev.converge.node.cli.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.converge.client.ConvergeClient;
import dev.converge.node.cli.transfer.format.Scratch;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The entities of one type at one node. A command stays with its node, because another one may not
 * have the earlier rows yet.
 *
 * @param client a client of that node alone
 * @param node the node's address, for messages
 * @param description the response of {@code GET /v1/types/{type}}
 * @param retryFor how long to repeat a request that fails temporarily
 */
public record Endpoint(
    ConvergeClient client,
    String node,
    String type,
    JsonNode description,
    Duration retryFor,
    Terminal terminal) {
  /** The time limit of one request. */
  public static final Duration TIMEOUT = Duration.ofSeconds(60);

  static final String CONTEXT_HEADER = "Converge-Context";

  private static final int MAX_PROBLEM_BYTES = 1 << 16;

  /** A session lists all groups of its user. */
  private static final int MAX_SESSION_BYTES = 16 << 20;

  /**
   * A response. Its body is in a file, because it can be larger than the heap allows.
   *
   * @param context the context token, or an empty string
   * @param problem the problem document of an error
   * @param isRetry whether an earlier attempt failed, which may have taken effect
   */
  record Response(int status, String context, JsonNode problem, Scratch body, boolean isRetry)
      implements Closeable {
    boolean isSuccess() {
      return status >= 200 && status < 300;
    }

    String detail() {
      return problem.path("detail").asText("HTTP status " + status);
    }

    @Override
    public void close() throws IOException {
      body.close();
    }
  }

  /** Returns whether a request or a command may succeed if it is repeated. */
  static boolean isTemporary(int status, JsonNode problem) {
    String kind = problem.path("type").asText();
    return status == 408
        || status == 429
        || (status >= 500
            && !kind.equals("/problems/damaged")
            && !kind.equals("/problems/code-failed")
            && !kind.equals("/problems/not-implemented"));
  }

  static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  Retries retries() {
    return new Retries(retryFor, terminal);
  }

  /** Returns the failure for an error response. */
  TransferException failure(Response response) {
    String remedy =
        response.status() == 401 ? " (pass a token with --token-file or CONVERGE_TOKEN)" : "";
    return new TransferException(node + " responded: " + response.detail() + remedy + ".");
  }

  /**
   * Sends a request that is safe to repeat, until its result is not a temporary failure.
   *
   * @param query what follows the type in the URL
   * @param body null for a GET request
   */
  Response send(String query, Map<String, String> headers, @Nullable JsonNode body)
      throws IOException {
    return sendTo("/v1/entities/" + encoded(type) + query, headers, body);
  }

  /**
   * Returns the caller as {@code GET /v1/session} describes it. Behind a proxy that passes only the
   * routes of entities, the result has no {@code role}.
   */
  JsonNode caller() throws IOException {
    try (Response response = sendTo("/v1/session", Map.of(), null)) {
      return response.isSuccess()
          ? document(response.body(), MAX_SESSION_BYTES)
          : MissingNode.getInstance();
    }
  }

  private Response sendTo(String path, Map<String, String> headers, @Nullable JsonNode body)
      throws IOException {
    Retries retries = retries();
    for (boolean isRetry = false; ; isRetry = true) {
      Scratch scratch = new Scratch();
      String failure;
      try {
        Response response = attempt(path, headers, body, scratch, isRetry);
        if (!isTemporary(response.status(), response.problem())) {
          return response;
        }
        failure = node + " responded: " + response.detail();
      } catch (CompletionException e) {
        failure = node + " did not respond: " + innermost(e);
      }
      scratch.close();
      retries.pause(failure);
    }
  }

  private Response attempt(
      String path,
      Map<String, String> headers,
      @Nullable JsonNode body,
      Scratch scratch,
      boolean isRetry)
      throws IOException {
    OutputStream file = scratch.output();
    CompletableFuture<HttpResponse<Void>> exchange =
        client
            .send(
                body == null ? "GET" : "POST",
                path,
                headers,
                body,
                BodyHandlers.ofByteArrayConsumer(
                    part -> part.ifPresent(bytes -> write(file, bytes))))
            .toCompletableFuture();
    // The client's timeout covers only the headers.
    HttpResponse<Void> response =
        exchange.orTimeout(2 * TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    int status = response.statusCode();
    String context = response.headers().firstValue(CONTEXT_HEADER).orElse("");
    return new Response(
        status,
        context,
        status < 300 ? MissingNode.getInstance() : document(scratch, MAX_PROBLEM_BYTES),
        scratch,
        isRetry);
  }

  private static void write(OutputStream file, byte[] bytes) {
    try {
      file.write(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static JsonNode document(Scratch scratch, int maxBytes) throws IOException {
    byte[] bytes = scratch.input().readNBytes(maxBytes);
    try {
      return ExactJson.parse(new String(bytes, StandardCharsets.UTF_8));
    } catch (InvalidRowException e) {
      // The error page of a proxy.
      return MissingNode.getInstance();
    }
  }

  /** Returns the deepest message among the causes; the JDK leaves many of them empty. */
  private static String innermost(Throwable error) {
    String message = "the connection failed or timed out";
    for (Throwable cause = error.getCause(); cause != null; cause = cause.getCause()) {
      String own = cause.getMessage();
      if (own != null && cause instanceof IOException) {
        message = own;
      }
    }
    return message;
  }
}
