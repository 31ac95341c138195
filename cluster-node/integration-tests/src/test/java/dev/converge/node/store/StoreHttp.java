package dev.converge.node.store;

import static dev.converge.node.testing.Requests.HTTP;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.json.Json;
import dev.converge.node.testing.Requests;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The store's routes at one worker. Bodies are JSON with single quotes. */
public record StoreHttp(URI base) {
  public HttpResponse<String> send(String method, String path, String body, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(base.resolve(path))
            .timeout(Duration.ofSeconds(60))
            .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
    if (!body.isEmpty()) {
      request.header("Content-Type", "application/json");
    }
    if (headers.length > 0) {
      request.headers(headers);
    }
    return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join();
  }

  /** Sends a request with an idempotency key, for the worker's present process. */
  public HttpResponse<String> once(String method, String path, String body, String key) {
    return send(method, path, body, "Idempotency-Key", key, "Converge-Run", Requests.runOf(base));
  }

  public JsonNode get(String path) {
    return json(send("GET", path, ""));
  }

  public static JsonNode json(HttpResponse<String> response) {
    return Json.read(response.body().getBytes(UTF_8));
  }

  /** Passes the lines of an event stream to a list, until the returned action runs. */
  public Runnable events(String path, List<String> lines) {
    HttpRequest request =
        HttpRequest.newBuilder(base.resolve(path)).header("Accept", "text/event-stream").build();
    Stream<String> body =
        HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofLines()).join().body();
    var unused =
        CompletableFuture.runAsync(
            () -> body.forEach(lines::add), task -> new Thread(task).start());
    return body::close;
  }

  /** Sends a message to {@code /v1/stream}, and passes the replies to a list. */
  public Runnable stream(String message, List<String> replies) {
    WebSocket.Listener listener =
        new WebSocket.Listener() {
          private final StringBuilder reply = new StringBuilder();

          @Override
          public CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean isLast) {
            reply.append(text);
            if (isLast) {
              replies.add(reply.toString());
              reply.setLength(0);
            }
            socket.request(1);
            return CompletableFuture.completedFuture(true);
          }
        };
    URI uri = URI.create("ws://" + base.getAuthority() + "/v1/stream");
    WebSocket socket = HTTP.newWebSocketBuilder().buildAsync(uri, listener).join();
    socket.sendText(message.replace('\'', '"'), true).join();
    return socket::abort;
  }
}
