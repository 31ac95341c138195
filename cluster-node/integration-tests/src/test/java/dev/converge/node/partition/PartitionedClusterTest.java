package dev.converge.node.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.http.Described;
import dev.converge.node.http.server.OpenApi;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.testing.Loopback;
import dev.converge.node.testing.Requests;
import dev.converge.node.testing.Waits;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The operation of three nodes with four partitions. The steps share one cluster. */
@Tag("integration")
class PartitionedClusterTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int COUNT = 4;

  @TempDir private Path folder;
  private final Map<String, ConvergeNode> nodes = new ConcurrentHashMap<>();
  private final Peer a = Loopback.peer("a");
  private final Peer b = Loopback.peer("b");
  private final List<Peer> founders = List.of(a, b, Loopback.peer("c"));

  @AfterEach
  void stopAll() {
    nodes.values().forEach(ConvergeNode::stop);
  }

  private Path dataOf(Peer node) {
    return folder.resolve(node.name() + node.remote().port());
  }

  private ConvergeNode start(Peer self, int count) throws StartupException {
    NodeConfig config =
        Loopback.config(self, dataOf(self)).peers(founders).faultsEnabled(true).build();
    ConvergeNode node =
        ConvergeNode.start(
            config, ConfigFactory.parseString("converge.partitions.count = " + count));
    nodes.put(self.name(), node);
    return node;
  }

  private void stop(String name) {
    Objects.requireNonNull(nodes.remove(name)).stop();
  }

  private static HttpResponse<String> call(Peer node, String path, String body) throws Exception {
    return Requests.text(node.http(), body.isEmpty() ? "GET" : "POST", path, body);
  }

  private static JsonNode get(Peer node, String path) throws Exception {
    return JSON.readTree(call(node, path, "").body());
  }

  private static HttpResponse<String> retire(Peer at, String name) throws Exception {
    return call(at, "/v1/replicas/retire?timeout=5s", "{'replicas':['" + name + "']}");
  }

  private static void eventually(ThrowingRunnable assertion) {
    Waits.await("the assertion").untilAsserted(assertion);
  }

  /** Waits until every partition of a node is active, and has exactly these members. */
  private static void awaitMembers(Peer node, String... members) {
    eventually(() -> {
      JsonNode partitions = get(node, "/v1/replicas").path("partitions");
      assertThat(partitions.size()).isEqualTo(COUNT);
      for (JsonNode partition : partitions) {
        assertThat(partition.path("phase").asText()).as("%s", partition).isEqualTo("active");
        assertThat(partition.findValuesAsText("node")).containsExactly(members);
        assertThat(partition.findValuesAsText("reachable")).containsOnly("true");
      }
    });
  }

  @Test
  void nodesFormJoinMoveAndRetireInAllPartitions() throws Exception {
    List<FutureTask<ConvergeNode>> starts = new ArrayList<>();
    for (Peer founder : founders) {
      FutureTask<ConvergeNode> task = new FutureTask<>(() -> start(founder, COUNT));
      starts.add(task);
      new Thread(task).start();
    }
    for (FutureTask<ConvergeNode> task : starts) {
      task.get();
    }
    founders.forEach(founder -> awaitMembers(founder, "a", "b", "c"));

    statusAndMetricsNameNodes();
    aNodeWithAnotherCountIsRefused();
    aFourthNodeJoinsAndIsReplacedAtAnotherAddress();
    aRetirementIsResumedOnceAClosedPartitionOpens();
  }

  private void statusAndMetricsNameNodes() throws Exception {
    Described api = new Described(get(a, OpenApi.PATH));
    JsonNode replicas = get(a, "/v1/replicas");
    api.check("GET", "/v1/replicas", 200, replicas);
    assertThat(replicas.path("self").asText()).isEqualTo("a");
    assertThat(replicas.path("members").findValuesAsText("replica")).containsExactly("a", "b", "c");

    JsonNode status = get(a, "/v1/status");
    api.check("GET", "/v1/status", 200, status);
    assertThat(status.path("nodes").toString()).isEqualTo("[\"a\",\"b\",\"c\"]");
    assertThat(status.path("peers").findValuesAsText("node")).containsExactly("b", "c");
    assertThat(status.path("partitions").size()).isEqualTo(COUNT);
    assertThat(call(a, "/metrics", "").body())
        .contains("converge_peer_up{peer=\"b\"} 1", "converge_partition_open{partition=\"3\"} 1")
        .doesNotContain("\"b.0\"");
    assertThat(get(a, "/v1/cluster").path("members").findValuesAsText("status"))
        .containsExactly("Up", "Up", "Up");
  }

  private void aNodeWithAnotherCountIsRefused() throws Exception {
    assertThatThrownBy(() -> start(Loopback.peer("e"), 2))
        .isInstanceOf(StartupException.class)
        .hasMessageContainingAll("e has count = 2", "has count = 4", "converge.partitions");
    eventually(() ->
        assertThat(get(a, "/v1/status").path("alarms").toString())
            .contains("layout-mismatch", "a has count = 4", "e has count = 2"));
    assertThat(get(a, "/v1/status").path("nodes").size()).isEqualTo(3);
    eventually(() -> assertThat(call(a, "/health/ready", "").statusCode()).isEqualTo(200));
  }

  private void aFourthNodeJoinsAndIsReplacedAtAnotherAddress() throws Exception {
    Peer first = Loopback.peer("d");
    start(first, COUNT);
    awaitMembers(first, "a", "b", "c", "d");
    awaitMembers(a, "a", "b", "c", "d");

    stop("d");
    Peer moved = Loopback.peer("d");
    start(moved, COUNT);
    awaitMembers(moved, "a", "b", "c", "d");
    awaitMembers(a, "a", "b", "c", "d");
    eventually(
        () -> assertThat(get(a, "/v1/cluster").toString()).contains(moved.remote().toString()));
    stop("d");
  }

  private void aRetirementIsResumedOnceAClosedPartitionOpens() throws Exception {
    Path partition = dataOf(a).resolve("partitions").resolve("0");
    Path aside = folder.resolve("aside");
    stop("a");
    Files.move(partition, aside);
    start(a, COUNT);
    assertThat(get(a, "/v1/replicas").at("/partitions/0/open").toString()).isEqualTo("false");
    assertThat(get(a, "/v1/cluster").path("clusterId").asText())
        .isEqualTo(get(b, "/v1/cluster").path("clusterId").asText());
    eventually(() -> {
      assertThat(get(a, "/health/ready").path("unavailablePartitions").toString()).isEqualTo("[0]");
      assertThat(get(a, "/v1/status").findValuesAsText("kind")).contains("partition-unavailable");
    });

    eventually(() -> {
      HttpResponse<String> partial = retire(a, "d");
      assertThat(partial.statusCode()).as(partial.body()).isEqualTo(503);
      assertThat(partial.body()).contains("3 of 4 partitions", "\"pendingPartitions\":[0]");
    });
    assertThat(retire(a, "d").statusCode()).as("it is not finished").isEqualTo(503);
    eventually(() -> assertThat(get(b, "/v1/cluster").toString()).contains("Leaving"));

    Files.move(aside, partition);
    eventually(() -> assertThat(retire(a, "d").statusCode()).isEqualTo(200));
    founders.forEach(founder -> awaitMembers(founder, "a", "b", "c"));
    assertThat(retire(b, "d").statusCode()).as("a repetition").isEqualTo(200);
    assertThat(retire(b, "z").statusCode()).isEqualTo(404);
    assertThat(retire(b, "b").statusCode()).isEqualTo(409);
  }
}
