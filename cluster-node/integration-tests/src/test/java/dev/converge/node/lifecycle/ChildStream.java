package dev.converge.node.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.json.Json;
import java.net.http.WebSocket;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** A user's subscriptions to entities on one connection to {@code /v1/stream}. */
final class ChildStream implements WebSocket.Listener, AutoCloseable {
  private final String user;
  private final Map<String, CompletableFuture<JsonNode>> firstMessages = new ConcurrentHashMap<>();
  private final Set<String> open = ConcurrentHashMap.newKeySet();
  private final StringBuilder partial = new StringBuilder();
  private final WebSocket socket;

  ChildStream(ClockedCluster cluster, int node, String user, Set<String> keys) {
    this.user = user;
    keys.forEach(key -> firstMessages.put(key, new CompletableFuture<>()));
    this.socket = cluster.socketAs(user, node, "/v1/stream", this);
    for (String key : keys) {
      String[] name = key.split("/", 2);
      JsonNode request =
          Json.object().put("subscribe", key).put("type", name[0]).put("id", name[1]);
      socket.sendText(request.toString(), true).join();
    }
  }

  String user() {
    return user;
  }

  /** Returns the keys whose subscriptions have begun with a state. */
  Set<String> shown() {
    Set<String> shown = new TreeSet<>();
    firstMessages.forEach((key, first) -> {
      JsonNode message = first.orTimeout(90, TimeUnit.SECONDS).join();
      if (message.has("data")) {
        shown.add(key);
      } else {
        assertThat(message.at("/problem/status").asInt()).as("%s", message).isEqualTo(404);
      }
    });
    return shown;
  }

  /** Returns the keys whose subscriptions have not ended. */
  Set<String> open() {
    return new TreeSet<>(open);
  }

  @Override
  public CompletionStage<?> onText(WebSocket from, CharSequence text, boolean last) {
    partial.append(text);
    if (last) {
      JsonNode message = Json.read(partial.toString().getBytes(UTF_8));
      partial.setLength(0);
      String key = message.path("subscription").asText();
      if (message.has("data")) {
        open.add(key);
      } else {
        open.remove(key);
      }
      firstMessages.getOrDefault(key, new CompletableFuture<>()).complete(message);
    }
    return WebSocket.Listener.super.onText(from, text, last);
  }

  @Override
  public CompletionStage<?> onClose(WebSocket from, int status, String reason) {
    open.clear();
    return CompletableFuture.allOf();
  }

  @Override
  public void onError(WebSocket from, Throwable error) {
    open.clear();
  }

  @Override
  public void close() {
    socket.abort();
  }
}
