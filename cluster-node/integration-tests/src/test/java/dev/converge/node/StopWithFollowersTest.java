package dev.converge.node;

import static dev.converge.node.testing.Requests.HTTP;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.testkit.internal.NodeGroup;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A whole node that is stopped while clients follow it. */
class StopWithFollowersTest {
  @TempDir private Path folder;

  /** A connection that is cut, as those are that outlast the limit of a stop, is none of these. */
  @Test
  void eachHearsOfTheEndInTheOrderOfItsProtocol() throws Exception {
    NodeGroup group = new NodeGroup(1);
    URI url = URI.create("http://" + group.peers().get(0).http());
    ConvergeNode node =
        ConvergeNode.start(group.config(0).dataDir(folder).build(), ConfigFactory.empty());
    List<CompletableFuture<String>> streams;
    CompletableFuture<String> socket;
    try {
      streams =
          List.of(
              follow(url.resolve("/v1/data/k/changes")),
              follow(url.resolve("/v1/data?prefix=")),
              follow(url.resolve("/v1/entities/counter/c/changes")),
              follow(url.resolve("/v1/feed?from=end")));
      socket = webSocket(URI.create("ws://" + url.getAuthority() + "/v1/stream"));
    } finally {
      node.stop();
    }
    for (CompletableFuture<String> stream : streams) {
      assertThat(stream.get(30, TimeUnit.SECONDS))
          .contains("id: ")
          .endsWith("event: moving\ndata: {}\n");
    }
    assertThat(socket.get(30, TimeUnit.SECONDS)).isEqualTo("1001 the node is stopping");
  }

  /** All that a stream says to its end, once it has begun; fails if the connection breaks. */
  private static CompletableFuture<String> follow(URI url) throws Exception {
    BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(
                HTTP.send(
                        HttpRequest.newBuilder(url).header("Accept", "text/event-stream").build(),
                        BodyHandlers.ofInputStream())
                    .body(),
                UTF_8));
    String first = lines.readLine();
    return CompletableFuture.supplyAsync(
        () -> {
          try (lines) {
            return first + lines.lines().collect(Collectors.joining("\n"));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        },
        task -> new Thread(task).start());
  }

  /** The code and the reason of its end, once it has a subscription. */
  private static CompletableFuture<String> webSocket(URI url) throws Exception {
    CompletableFuture<String> begun = new CompletableFuture<>();
    CompletableFuture<String> end = new CompletableFuture<>();
    WebSocket.Listener listener =
        new WebSocket.Listener() {
          @Override
          public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence text, boolean l) {
            begun.complete(text.toString());
            from.request(1);
            return null;
          }

          @Override
          public @Nullable CompletionStage<?> onClose(WebSocket from, int code, String reason) {
            end.complete(code + " " + reason);
            return null;
          }

          @Override
          public void onError(WebSocket from, Throwable error) {
            end.completeExceptionally(error);
          }
        };
    HTTP.newWebSocketBuilder()
        .buildAsync(url, listener)
        .get(10, TimeUnit.SECONDS)
        .sendText("{\"subscribe\":\"k\",\"key\":\"k\"}", true)
        .join();
    begun.get(10, TimeUnit.SECONDS);
    return end;
  }
}
