package dev.converge.node.http;

import static dev.converge.node.testing.Requests.HTTP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.ConvergeNode;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.testkit.internal.NodeGroup;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real node whose command handlers block every thread that entities have. */
@Tag("integration")
class OverloadOverHttpTest {
  private static final Duration LIMIT = Duration.ofSeconds(40);

  private static final Semaphore GATE = new Semaphore(0);

  @TempDir static Path folder;
  private static URI url;
  private static ConvergeNode node;

  record Add(boolean blocks) {}

  private static final class Tally extends ReplicatedEntity<Add, Add, Integer> {
    @Override
    public Integer emptyState() {
      return 0;
    }

    @Override
    public Effect<Add> onCommand(Integer state, Add add) {
      if (add.blocks()) {
        GATE.acquireUninterruptibly();
      }
      return Effect.persist(add);
    }

    @Override
    public Integer onEvent(Integer state, Add add, EventContext context) {
      return state + 1;
    }
  }

  private record Served(EntityType<Add, Add, Integer> type)
      implements HostedType<Add, Add, Integer> {
    @Override
    public Add command(String name, Fields fields) {
      return new Add(name.equals("block"));
    }

    @Override
    public JsonNode state(Integer state) {
      return Json.tree(state);
    }

    @Override
    public JsonNode event(Add event) {
      return Json.tree(event.blocks());
    }
  }

  @BeforeAll
  static void start() throws Exception {
    NodeGroup group = new NodeGroup(1);
    url = URI.create("http://" + group.peers().get(0).http());
    node =
        ConvergeNode.builder(group.config(0).dataDir(folder).build())
            .serve(new Served(EntityType.of("tally", Tally::new)))
            .start();
  }

  @AfterAll
  static void stop() {
    GATE.release(1_000_000);
    node.stop();
  }

  private static CompletableFuture<HttpResponse<String>> post(String path, String body) {
    return HTTP.sendAsync(
        HttpRequest.newBuilder(url.resolve("/v1/entities/tally" + path))
            .POST(BodyPublishers.ofString(body.replace('\'', '"')))
            .build(),
        BodyHandlers.ofString());
  }

  private static HttpResponse<String> get(String path) throws Exception {
    return HTTP.send(
        HttpRequest.newBuilder(url.resolve(path)).timeout(LIMIT).build(), BodyHandlers.ofString());
  }

  private static String batch(int size, String command, IntFunction<String> id) {
    return IntStream.range(0, size)
        .mapToObj(i -> "{'id':'" + id.apply(i) + "','body':{'command':'" + command + "'}}")
        .collect(Collectors.joining(",", "{'commands':[", "]}"));
  }

  private static double metric(String name) throws Exception {
    return get("/metrics")
        .body()
        .lines()
        .filter(line -> line.startsWith(name + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void anOverloadedNodeRefusesCommandsAnswersProbesAndLosesNothing() throws Exception {
    List<CompletableFuture<HttpResponse<String>>> admitted = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      admitted.add(post("?timeout=60s", batch(200, "block", n -> "blocked-" + n % 100)));
    }
    List<CompletableFuture<HttpResponse<String>>> singles = new ArrayList<>();
    await()
        .atMost(LIMIT)
        .until(() -> {
          singles.add(post("/single?timeout=60s", "{'command':'add'}"));
          return singles.stream().anyMatch(one -> one.isDone() && isRefusal(one.join()));
        });
    assertThat(firstMessageToADevice(0)).as("needs no thread of entities").contains("hello-first");
    assertThat(firstMessageToADevice(8_000)).as("a sign of progress").isEqualTo("[]");
    assertThat(get("/health/ready").statusCode()).isEqualTo(200);
    assertThat(get("/v1/status").statusCode()).isEqualTo(200);
    assertThat(metric("converge_admission_refused_total{reason=\"queue-time\"}")).isPositive();

    GATE.release(16 * 200);
    long batches = admitted.stream().filter(one -> !isRefusal(one.join())).count();
    long added = singles.stream().filter(one -> !isRefusal(one.join())).count();
    assertThat(get("/v1/entities/tally/single").body()).contains("\"state\":" + added + ",");
    assertThat(get("/v1/entities/tally/blocked-7").body())
        .contains("\"state\":" + 2 * batches + ",");
    await().atMost(LIMIT).until(() -> metric("converge_admission_backlog") == 0);
  }

  @Test
  void commandsThatWaitForOtherNodesAreNoBacklog() throws Exception {
    CompletableFuture<HttpResponse<String>> waiting =
        post("?write=2&timeout=60s", batch(50, "add", n -> "waiting-" + n));
    await()
        .atMost(LIMIT)
        .until(() -> get("/v1/entities/tally/waiting-49").body().contains("\"state\":1,"));
    await().atMost(LIMIT).until(() -> metric("converge_admission_backlog") == 0);
    assertThat(waiting).isNotDone();
    waiting.cancel(true);
  }

  private static String firstMessageToADevice(int padding) throws Exception {
    CompletableFuture<String> first = new CompletableFuture<>();
    WebSocket.Listener listener =
        new WebSocket.Listener() {
          @Override
          public CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean last) {
            first.complete(text.toString());
            return first;
          }
        };
    WebSocket socket =
        HTTP.newWebSocketBuilder()
            .subprotocols("converge-sync.1")
            .buildAsync(URI.create("ws://" + url.getAuthority() + "/v1/sync"), listener)
            .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    try {
      socket.sendText("[{\"frame\":\"got\",\"ask\":1}]" + " ".repeat(padding), true);
      return first.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    } finally {
      socket.abort();
    }
  }

  private static boolean isRefusal(HttpResponse<String> response) {
    assertThat(response.statusCode()).as(response.body()).isIn(200, 429);
    return response.statusCode() == 429;
  }
}
