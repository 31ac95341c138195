package dev.converge.node.http.stream;

import static dev.converge.node.testing.Requests.HTTP;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.config.internal.HttpAccess;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.Router;
import dev.converge.node.http.auth.Listening;
import dev.converge.node.http.entity.FakeEntities;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.http.store.RequestMemory;
import dev.converge.node.http.store.StoreRoutes;
import dev.converge.node.store.internal.ReplicatedStore;
import dev.converge.node.store.internal.StoreLimits;
import dev.converge.pekko.NodeClock;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The WebSocket as clients see it. */
class StreamRoutesTest {
  private static final ActorSystem SYSTEM = ActorSystem.create("streams");
  private static final ReplicatedStore STORE =
      new ReplicatedStore(
          "n1", () -> 1, new NodeClock(() -> 1_000), 3, StoreLimits.DEFAULT, Runnable::run);
  private static @Nullable Listening node;

  @BeforeAll
  static void listen() throws Exception {
    Router router = new Router();
    Listening listening = new Listening(router, HttpAccess.DEFAULT, "");
    new StreamRoutes(
            STORE,
            new FakeEntities(),
            new HostedTypes(List.of()),
            RuleCheck.NONE,
            listening.connections,
            SYSTEM.dispatcher())
        .addTo(router);
    new StoreRoutes(STORE, new RequestMemory(System::nanoTime)).addTo(router);
    node = listening;
  }

  @AfterAll
  static void close() {
    if (node != null) {
      node.close();
    }
    SYSTEM.terminate();
    STORE.close();
  }

  /** What comes after {@code action}: texts, and the code of the end. */
  private static BlockingQueue<String> told(Consumer<WebSocket> action) throws Exception {
    return told("", action);
  }

  private static BlockingQueue<String> told(String query, Consumer<WebSocket> action)
      throws Exception {
    BlockingQueue<String> told = new LinkedBlockingQueue<>();
    WebSocket.Listener listener =
        new WebSocket.Listener() {
          @Override
          public @Nullable CompletionStage<?> onText(
              WebSocket from, CharSequence text, boolean last) {
            told.add(text.toString());
            from.request(1);
            return null;
          }

          @Override
          public @Nullable CompletionStage<?> onClose(WebSocket from, int code, String reason) {
            told.add(code + " " + reason);
            return null;
          }
        };
    URI uri =
        URI.create(
            Objects.requireNonNull(node).url.toString().replace("http:", "ws:")
                + "/v1/stream"
                + query);
    action.accept(HTTP.newWebSocketBuilder().buildAsync(uri, listener).get(10, TimeUnit.SECONDS));
    return told;
  }

  @Test
  void whoeverMakesAMistakeIsToldWhichWhenTheConnectionEnds() throws Exception {
    String subscribe = "{\"subscribe\":\"k\",\"key\":\"k\"}";
    CompletableFuture<WebSocket> opened = new CompletableFuture<>();
    BlockingQueue<String> binary = told(opened::complete);
    opened.join().sendText(subscribe, true).join();
    assertThat(binary.poll(10, TimeUnit.SECONDS)).contains("\"subscription\":\"k\"");
    // Only after the answer, because the end of a connection drops what is not yet encoded.
    opened.join().sendBinary(ByteBuffer.wrap(new byte[3]), true).join();
    assertThat(binary.poll(10, TimeUnit.SECONDS))
        .isEqualTo("1003 only text messages are supported");

    String tooLong = " ".repeat(16_384) + subscribe;
    String reason = "1009 a message must have at most 16384 characters";
    assertThat(told(socket -> socket.sendText(tooLong, true).join()).poll(10, TimeUnit.SECONDS))
        .isEqualTo(reason);
    BlockingQueue<String> inParts =
        told(socket -> {
          socket.sendText(tooLong.substring(0, 10_000), false).join();
          socket.sendText(tooLong.substring(10_000), false).join();
        });
    assertThat(inParts.poll(10, TimeUnit.SECONDS)).isEqualTo(reason);
    BlockingQueue<String> whole =
        told(socket -> {
          socket.sendText(subscribe.substring(0, 10), false).join();
          socket.sendText(subscribe.substring(10), true).join();
        });
    assertThat(whole.poll(10, TimeUnit.SECONDS)).contains("\"subscription\":\"k\"");
  }

  /** RFC 9110, 7.8: who sends Upgrade names it in Connection too. */
  @Test
  void whoeverAsksForNoWebSocketIsToldToUpgradeTheConnection() throws Exception {
    URI url = Objects.requireNonNull(node).url;
    try (Socket socket = new Socket(url.getHost(), url.getPort())) {
      socket.setSoTimeout(10_000);
      socket
          .getOutputStream()
          .write("GET /v1/stream HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(UTF_8));
      List<String> head = new ArrayList<>();
      BufferedReader answer =
          new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      for (String line = answer.readLine(); !line.isEmpty(); line = answer.readLine()) {
        head.add(line.toLowerCase(Locale.ROOT));
      }
      assertThat(head.get(0)).contains(" 426 ");
      assertThat(head).contains("upgrade: websocket", "connection: upgrade");
    }
  }

  @Test
  void aWebSocketShowsNumbersAsTextsToWhoWouldRoundThem() throws Exception {
    String large = "{\"type\":\"gcounter\",\"op\":\"increment\",\"by\":9007199254740993}";
    String json = "application/json";
    assertThat(
            Objects.requireNonNull(node)
                .send("POST", "/v1/data/n", large, "Content-Type", json)
                .statusCode())
        .isEqualTo(200);
    assertThat(
            told(
                    "?numbers=text",
                    socket -> socket.sendText("{\"subscribe\":\"n\",\"key\":\"n\"}", true).join())
                .poll(10, TimeUnit.SECONDS))
        .contains("\"value\":\"9007199254740993\"");
  }

  @Test
  void proxiesAreAskedToPassEventsOnAtOnce() throws Exception {
    HttpResponse<InputStream> events = Objects.requireNonNull(node).open("/v1/data/k/changes");
    assertThat(events.headers().firstValue("X-Accel-Buffering")).contains("no");
    events.body().close();
  }
}
