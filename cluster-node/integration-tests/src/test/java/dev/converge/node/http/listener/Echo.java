package dev.converge.node.http.listener;

import dev.converge.node.http.message.WebSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Sends each message of a WebSocket back, in the parts in which it has arrived. */
public final class Echo implements WebSocket.Listener {
  private final WebSocket socket;
  private final List<byte[]> parts = new ArrayList<>();

  public Echo(WebSocket socket) {
    this.socket = socket;
  }

  @Override
  public CompletionStage<?> received(WebSocket.Part part) {
    parts.add(part.data());
    if (!part.isLast()) {
      return CompletableFuture.completedFuture(true);
    }
    List<byte[]> all = List.copyOf(parts);
    parts.clear();
    return socket.send(() -> new WebSocket.Message(part.isText(), all.iterator(), () -> {}));
  }

  @Override
  public Duration messageTime() {
    return Duration.ofMinutes(1);
  }
}
