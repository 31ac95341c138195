package dev.converge.node.http;

import static dev.converge.node.testing.Requests.HTTP;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.OnCreateCreate;
import dev.converge.node.config.NodeConfig.OnDeleteUpdate;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.json.Json;
import dev.converge.node.testing.LogCapture;
import dev.converge.node.testkit.internal.NodeGroup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Small requests to a real node whose responses would be very large. */
@Tag("integration")
class ExpensiveRequestsTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private static final String NOTE = "/v1/entities/note/large";
  private static final int VERSIONS = 50;
  private static final int CHARS = 500_000;
  private static final int MAX_RESPONSE = 18 << 20;

  @TempDir static Path folder;
  private static URI url;
  private static ConvergeNode node;

  @BeforeAll
  static void start() throws Exception {
    NodeGroup group = new NodeGroup(1);
    url = URI.create("http://" + group.peers().get(0).http());
    DocumentTypeConfig note =
        new DocumentTypeConfig(
            Resolver.LAST_WRITER_WINS, OnDeleteUpdate.DELETE_WINS, OnCreateCreate.MERGE);
    NodeConfig config =
        group
            .place(0, NodeConfig.builder("a").access(AccessConfig.ANONYMOUS_OPERATORS))
            .peers(List.of())
            .dataDir(folder)
            .documents(Map.of("note", note))
            .build();
    node =
        ConvergeNode.builder(config)
            .settings(ConfigFactory.parseString("converge.memory.budget = 64 MiB"))
            .start();
    for (int i = 0; i < VERSIONS; i++) {
      write(NOTE, "{'command':'patch','fields':{'n':%s,'text':'%s'}}".formatted(i, text(i)));
    }
    write("/v1/entities/note/batched", "{'command':'patch','fields':{'text':'" + text(0) + "'}}");
  }

  @AfterAll
  static void stop() {
    node.stop();
  }

  private static String text(int version) {
    return String.valueOf(version % 10).repeat(CHARS);
  }

  private static JsonNode write(String path, String body) throws Exception {
    return json(
        HttpRequest.newBuilder(url.resolve(path))
            .POST(BodyPublishers.ofString(body.replace('\'', '"'))));
  }

  private static JsonNode read(String path) throws Exception {
    return json(HttpRequest.newBuilder(url.resolve(path)));
  }

  private static JsonNode json(HttpRequest.Builder request) throws Exception {
    HttpResponse<byte[]> response = HTTP.send(request.build(), BodyHandlers.ofByteArray());
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.body().length).isLessThan(MAX_RESPONSE);
    return Json.read(response.body());
  }

  @Test
  void aConnectionThatIsResetInTheMiddleOfABodyIsNoError() throws Exception {
    try (LogCapture log = new LogCapture()) {
      for (int i = 0; i < 20; i++) {
        try (Socket socket = new Socket(url.getHost(), url.getPort())) {
          socket.setSoLinger(true, 0);
          String head =
              "POST %s HTTP/1.1\r\nHost: %s\r\nContent-Length: 100000\r\nExpect: 100-continue\r\n\r\n";
          socket.getOutputStream().write(head.formatted(NOTE, url.getAuthority()).getBytes(UTF_8));
          assertThat(socket.getInputStream().read())
              .as("the node is reading the body")
              .isEqualTo('H');
          socket.getOutputStream().write('{');
        }
      }
      write("/v1/entities/note/after", "{'command':'patch','fields':{'n':1}}");

      assertThat(log.containing("unexpected error")).isEmpty();
    }
  }

  @Test
  void aBatchOmitsTheStatesThatDoNotFitItsResponseAndRunsEveryCommand() throws Exception {
    List<String> commands =
        IntStream.range(0, 100)
            .mapToObj("{'id':'batched','body':{'command':'patch','fields':{'n':%s}}}"::formatted)
            .toList();
    // The commands queue at their entity, so the last one's timeout must cover all of them.
    JsonNode results =
        write("/v1/entities/note?timeout=60s", "{'commands':[" + String.join(",", commands) + "]}")
            .path("results");
    assertThat(results).hasSize(100).noneMatch(result -> result.has("detail"));
    assertThat(results.get(0).findValue("text").asText()).hasSize(CHARS);
    assertThat(results.get(99).has("state")).isFalse();
    assertThat(results.get(99).path("stateOmitted").asBoolean()).isTrue();
    assertThat(results.get(99).path("version").path("a").asInt()).isEqualTo(101);
  }

  @Test
  void aHistoryOfLargeEventsComesWholeInSeveralPages() throws Exception {
    List<Integer> sequences = new ArrayList<>();
    for (int from = 0; from < VERSIONS; ) {
      JsonNode page = read(NOTE + "/history?limit=10000&from=" + from);
      assertThat(page.path("events").size()).isBetween(1, VERSIONS / 2);
      page.path("events").forEach(event -> sequences.add(event.at("/dot/seq").asInt()));
      from = page.path("next").asInt();
    }
    assertThat(sequences).isEqualTo(IntStream.rangeClosed(1, VERSIONS).boxed().toList());
  }

  @Test
  void aFeedOfLargeEventsComesWholeInSeveralPages() throws Exception {
    await().atMost(LIMIT).until(() -> read(NOTE).path("final").asBoolean());
    List<Integer> sequences = new ArrayList<>();
    JsonNode page = Json.object().put("next", "start");
    while (!page.path("end").asBoolean()) {
      page = read("/v1/feed?limit=5000&from=" + page.path("next").asText());
      for (JsonNode event : page.path("events")) {
        if (event.path("id").asText().equals("large")) {
          sequences.add(event.at("/dot/seq").asInt());
        }
      }
    }
    assertThat(sequences).isEqualTo(IntStream.rangeClosed(1, VERSIONS).boxed().toList());
  }

  /** Anonymous callers are told apart by their addresses. */
  @Test
  void aCallerThatReadsNoResponsesIsRefusedLargeOnesWhileOthersGetThem() throws Exception {
    String request = "GET " + NOTE + " HTTP/1.1\r\nHost: " + url.getAuthority() + "\r\n\r\n";
    List<Socket> stalled = new ArrayList<>();
    try {
      await()
          .atMost(LIMIT)
          .pollInterval(Duration.ofMillis(1))
          .until(() -> {
            stalled.add(send(String.join("", Collections.nCopies(20, request))));
            return status(request) == 429;
          });
      assertThat(read(NOTE).findValue("text").asText()).hasSize(CHARS);
      assertThat(status(request.replace("large", "small"))).isEqualTo(200);
    } finally {
      for (Socket socket : stalled) {
        socket.close();
      }
    }
    await().atMost(LIMIT).until(() -> status(request) == 200);
  }

  private static Socket send(String requests) throws Exception {
    Socket socket = new Socket();
    socket.setReceiveBufferSize(4_096);
    socket.setSoTimeout((int) LIMIT.toMillis());
    socket.bind(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 2}), 0));
    socket.connect(new InetSocketAddress(url.getHost(), url.getPort()));
    socket.getOutputStream().write(requests.getBytes(UTF_8));
    return socket;
  }

  private static int status(String request) throws Exception {
    try (Socket socket = send(request)) {
      return Integer.parseInt(
          new String(socket.getInputStream().readNBytes(12), UTF_8).substring(9));
    }
  }
}
