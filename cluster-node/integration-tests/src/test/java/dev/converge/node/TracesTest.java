package dev.converge.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.members.ClusterView.MemberView;
import dev.converge.node.testing.Requests;
import dev.converge.node.testkit.internal.NodeGroup;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One request is one trace, from its client to its effect at the other nodes. */
class TracesTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final AttributeKey<String> NODE = AttributeKey.stringKey("converge.node");
  private static final AttributeKey<String> PEER = AttributeKey.stringKey("converge.peer");

  @TempDir static Path folder;
  private static final InMemorySpanExporter SPANS = InMemorySpanExporter.create();
  private static final NodeGroup GROUP = new NodeGroup(3);
  private static final List<Peer> PEERS = GROUP.peers();
  private static List<ConvergeNode> nodes = List.of();

  @BeforeAll
  static void start() {
    GlobalOpenTelemetry.resetForTest();
    GlobalOpenTelemetry.set(
        OpenTelemetrySdk.builder()
            .setTracerProvider(
                SdkTracerProvider.builder()
                    .addSpanProcessor(SimpleSpanProcessor.create(SPANS))
                    .build())
            .setPropagators(ContextPropagators.create(W3CTraceContextPropagator.getInstance()))
            .build());

    nodes =
        PEERS.stream()
            .map(self -> CompletableFuture.supplyAsync(() -> started(self)))
            .toList()
            .stream()
            .map(CompletableFuture::join)
            .toList();
    await().atMost(LIMIT).until(() -> send("/v1/entities/counter/first", "").contains("\"value\""));
    // A node that is not linked to the writer yet fetches its rows elsewhere, without any span.
    await().atMost(LIMIT).until(() -> nodes.stream().allMatch(TracesTest::reachesAll));
  }

  private static boolean reachesAll(ConvergeNode node) {
    return node.cluster().members().stream().filter(MemberView::reachable).count() == PEERS.size();
  }

  private static ConvergeNode started(Peer self) {
    try {
      return ConvergeNode.start(
          GROUP.config(PEERS.indexOf(self)).dataDir(folder.resolve(self.name())).build(),
          ConfigFactory.empty());
    } catch (dev.converge.node.lifecycle.StartupException e) {
      throw new IllegalStateException(e);
    }
  }

  @AfterAll
  static void stop() {
    nodes.forEach(ConvergeNode::stop);
    GlobalOpenTelemetry.resetForTest();
  }

  private static String send(String path, String traceparent) throws Exception {
    String[] headers =
        traceparent.isEmpty() ? new String[0] : new String[] {"traceparent", traceparent};
    return Requests.text(PEERS.get(0).http(), "POST", path, "{'command': 'increment'}", headers)
        .body();
  }

  /** Names of spans from the outermost to this one, with who is spoken of. */
  private static String path(SpanData span, Map<String, SpanData> all) {
    SpanData parent = all.get(span.getParentSpanId());
    String who = span.getAttributes().get(span.getName().equals("push") ? PEER : NODE);
    String name = who == null ? span.getName() : span.getName() + " " + who;
    return parent == null ? name : path(parent, all) + " > " + name;
  }

  private static List<String> paths(String trace) {
    Map<String, SpanData> all = new HashMap<>();
    for (SpanData span : SPANS.getFinishedSpanItems()) {
      if (span.getTraceId().equals(trace)) {
        all.put(span.getSpanId(), span);
      }
    }
    return all.values().stream().map(span -> path(span, all)).sorted().toList();
  }

  @Test
  void aRequestIsOneTraceWithItsEffectAtEachOtherNode() throws Exception {
    String trace = "0af7651916cd43dd8448eb211c80319c";
    String id = "secret-" + trace.hashCode();
    send("/v1/entities/counter/" + id, "00-" + trace + "-b7ad6b7169203331-01");
    String commit = "POST /v1/entities/{type}/{id} > entity node-1 > commit node-1";
    await().atMost(LIMIT).until(() -> paths(trace).size() == 7);
    assertThat(paths(trace))
        .containsExactly(
            "POST /v1/entities/{type}/{id}",
            "POST /v1/entities/{type}/{id} > entity node-1",
            commit,
            commit + " > push node-2",
            commit + " > push node-2 > apply node-2",
            commit + " > push node-3",
            commit + " > push node-3 > apply node-3");
    assertThat(SPANS.getFinishedSpanItems())
        .as("ids are told with converge.tracing.ids alone")
        .noneMatch(span -> span.toString().contains(id));
  }

  @Test
  void whatTheClientDoesNotWantFollowedIsNot() throws Exception {
    String trace = "1af7651916cd43dd8448eb211c80319c";
    send("/v1/entities/counter/quiet", "00-" + trace + "-b7ad6b7169203331-00");
    String after = "2af7651916cd43dd8448eb211c80319c";
    send("/v1/entities/counter/quiet", "00-" + after + "-b7ad6b7169203331-01");
    await().atMost(LIMIT).until(() -> paths(after).size() == 7);
    assertThat(paths(trace)).isEmpty();
  }
}
