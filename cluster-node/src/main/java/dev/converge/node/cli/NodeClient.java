package dev.converge.node.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.converge.node.security.Authorities;
import dev.converge.pekko.threads.Failures;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLHandshakeException;

/** Speaks to a node's HTTP API, and says in words what went wrong. */
final class NodeClient {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration CONNECT = Duration.ofSeconds(3);
  private static final long NO_RETRY = -1;

  private final Duration limit;
  private final HttpClient client;

  private final Optional<String> token;

  /**
   * An answer, whatever it says.
   *
   * @param body JSON's null if it is no JSON
   */
  record Answer(int status, JsonNode body) {
    boolean isSuccess() {
      return status >= 200 && status < 300;
    }

    /** Returns the detail of the problem document. */
    String detail() {
      String detail = body.path("detail").asText("unexpected HTTP status " + status);
      return status == 401
          ? detail + " (pass a token with --token-file or CONVERGE_TOKEN)"
          : detail;
    }
  }

  /**
   * Creates a client.
   *
   * @param limit how long it waits for an answer
   * @param token who asks; empty for nobody
   * @param authorities of the nodes' certificates, as a PEM file; empty for those of the JVM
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
        builder.sslContext(Authorities.trusting(authorities.get()));
      } catch (IOException e) {
        throw new CommandFailedException("Cannot read the CA certificates: " + e.getMessage());
      }
    }
    this.client = builder.build();
  }

  /** Appends a path of the API to a node's URL, which may have a proxy's path, and a final /v1. */
  private static URI at(URI node, String path) {
    return node.resolve(node.getRawPath().replaceFirst("(/v1)?/*$", "") + path);
  }

  /** Fails with an {@link IOException} whose message is for people, if the node does not answer. */
  CompletableFuture<Answer> getAsync(URI node, String path) {
    return send(HttpRequest.newBuilder(at(node, path)));
  }

  /** Calls {@link #getAsync} and waits for the answer. */
  Answer get(URI node, String path) throws IOException {
    return await(getAsync(node, path));
  }

  /** Sends {@code body}; otherwise as {@link #get}. */
  Answer post(URI node, String path, JsonNode body) throws IOException {
    return await(
        send(
            HttpRequest.newBuilder(at(node, path))
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(body.toString()))));
  }

  /**
   * Streams the body of a response.
   *
   * @throws IOException if the node does not answer, or something else than 200; the message says
   *     why
   */
  InputStream download(URI node, String path) throws IOException {
    HttpRequest.Builder request = HttpRequest.newBuilder(at(node, path));
    HttpResponse<InputStream> response;
    try {
      response = sent(request, BodyHandlers.ofInputStream()).join();
    } catch (CompletionException e) {
      throw new IOException(reason(e), e);
    }
    if (response.statusCode() != 200) {
      try (InputStream body = response.body()) {
        throw new IOException(
            "returned an error: " + answer(response.statusCode(), body.readAllBytes()).detail());
      }
    }
    return response.body();
  }

  private CompletableFuture<Answer> send(HttpRequest.Builder request) {
    return sent(request, BodyHandlers.ofByteArray())
        .handle(
            (response, error) -> {
              if (error != null) {
                throw new CompletionException(new IOException(reason(error), error));
              }
              return answer(response.statusCode(), response.body());
            });
  }

  private <T> CompletableFuture<HttpResponse<T>> sent(
      HttpRequest.Builder request, HttpResponse.BodyHandler<T> body) {
    token.ifPresent(who -> request.header("Authorization", "Bearer " + who));
    return attempt(request.timeout(limit).build(), body, System.nanoTime() + limit.toNanos());
  }

  /** Repeats a request that was refused with 429, which has done nothing, while there is time. */
  private <T> CompletableFuture<HttpResponse<T>> attempt(
      HttpRequest request, HttpResponse.BodyHandler<T> body, long deadline) {
    AtomicLong pause = new AtomicLong(NO_RETRY);
    return client
        .sendAsync(
            request,
            head -> {
              pause.set(retryAfterNanos(head, deadline));
              return pause.get() == NO_RETRY ? body.apply(head) : BodySubscribers.replacing(null);
            })
        .thenCompose(
            response ->
                pause.get() == NO_RETRY
                    ? CompletableFuture.completedFuture(response)
                    : new CompletableFuture<Boolean>()
                        .completeOnTimeout(true, pause.get(), TimeUnit.NANOSECONDS)
                        .thenCompose(later -> attempt(request, body, deadline)));
  }

  private static long retryAfterNanos(HttpResponse.ResponseInfo head, long deadline) {
    return head.headers()
        .firstValue("Retry-After")
        .filter(seconds -> head.statusCode() == 429 && seconds.matches("[1-9]\\d{0,3}"))
        .map(seconds -> TimeUnit.SECONDS.toNanos(Long.parseLong(seconds)))
        .filter(pause -> pause < deadline - System.nanoTime())
        .orElse(NO_RETRY);
  }

  private static Answer answer(int status, byte[] body) {
    try {
      return new Answer(status, JSON.readTree(body));
    } catch (IOException e) {
      return new Answer(status, JSON.nullNode());
    }
  }

  private static Answer await(CompletableFuture<Answer> answer) throws IOException {
    try {
      return answer.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException io) {
        throw io;
      }
      throw e;
    }
  }

  private String reason(Throwable e) {
    Throwable cause = Failures.cause(e);
    if (cause instanceof HttpTimeoutException) {
      return "did not respond within " + limit.toSeconds() + " s";
    }
    if (cause instanceof ConnectException) {
      return "is unreachable: connection failed; check the URL and that the node is running";
    }
    if (cause instanceof SSLHandshakeException) {
      return "is not trusted: "
          + cause.getMessage()
          + "; pass its CA certificate with --ca or CONVERGE_CA";
    }
    String message = cause.getMessage();
    return "did not respond: " + (message == null ? cause.getClass().getSimpleName() : message);
  }
}
