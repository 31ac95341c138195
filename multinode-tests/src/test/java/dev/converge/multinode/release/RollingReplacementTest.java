package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.client.ConvergeClient;
import dev.converge.multinode.suite.JsonHttp;
import dev.converge.node.RestartingNode;
import dev.converge.node.testkit.internal.NodeGroup;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes of the latest release are upgraded one by one while clients write. */
@Tag("integration")
class RollingReplacementTest {
  private static final String SUSPENDS = "converge.replicas.suspend-after = 10s";

  private static final List<String> ENTITIES = List.of("counter/all", "cart/all", "profile/all");

  private final Map<Integer, ReleasedNode> released = new ConcurrentHashMap<>();
  private final Map<Integer, RestartingNode> replaced = new HashMap<>();

  @TempDir private Path folder;
  private final AtomicInteger rounds = new AtomicInteger();
  private volatile boolean enough;

  @AfterEach
  void stop() {
    enough = true;
    released.values().forEach(ReleasedNode::kill);
    replaced.values().forEach(RestartingNode::stop);
  }

  @Test
  void aClusterInFormatTwoLosesNothingThereAndBack() throws Exception {
    Members members = new Members(folder);
    startAll(Release.LATEST, members);
    awaitFormat(members, 2);
    CompletableFuture<Void> writes = CompletableFuture.runAsync(() -> write(members));
    awaitRounds(5, writes);
    upgrade(members, writes, 1);
    awaitFormat(members, 6);
    upgrade(members, writes, 2, 3);
    for (int node = 1; node <= 3; node++) {
      replaced.remove(node).stop();
      released.put(node, start(Release.LATEST, members, node));
      awaitFinality(members, node);
      awaitRounds(5, writes);
    }
    assertEachWriteOnce(members, writes);
  }

  @Test
  void aClusterWithoutASecretGetsOneWithItsUpgrade() throws Exception {
    Members members = new Members(folder);
    members.configure("converge.link.previous-secret = none");
    startAll(Release.LATEST, members, "converge.link.secret = \"\"");
    awaitFinality(members, 1);
    CompletableFuture<Void> writes = CompletableFuture.runAsync(() -> write(members));
    awaitRounds(5, writes);
    upgrade(members, writes, 1, 2, 3);

    members.configure("converge.link.previous-secret = null");
    for (int node = 1; node <= 3; node++) {
      replaced.remove(node).stop();
      replaced.put(node, members.builder(node).startRestarting());
      awaitFinality(members, node);
    }
    assertEachWriteOnce(members, writes);
  }

  @Test
  void nodesThatHoldTheirFormatBackFollowTheFirstUpgradedOne() throws Exception {
    Members members = new Members(folder);
    members.install(Release.LATEST.program());
    startAll(Release.LATEST, members, "converge.upgrade.hold = on");
    awaitFinality(members, 1);
    awaitFormat(members, 1);
    CompletableFuture<Void> writes = CompletableFuture.runAsync(() -> write(members));
    awaitRounds(5, writes);
    upgrade(members, writes, 3);
    awaitFormat(members, 6);

    // Both versions must set the second of these commands aside as a whole.
    String wallet = "/v1/entities/wallet/ada";
    Map<String, ?> deposit = Map.of("command", "deposit", "amount", 100);
    members.http(1).post(wallet + "?write=final&timeout=30s", deposit).expectSuccess();
    awaitState(members, wallet, "{\"current\":100,\"savings\":0}", 1);
    isolateNodeThree(members);
    for (int node : List.of(1, 3)) {
      members.http(node).post(wallet, Map.of("command", "save", "amount", 70)).expectSuccess();
    }
    members.http(3).delete("/v1/faults").expectSuccess();
    awaitState(members, wallet, "{\"current\":30,\"savings\":70}", 5);

    upgrade(members, writes, 1, 2);
    assertEachWriteOnce(members, writes);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSuspendedMemberReturnsWithItsTail(boolean isUpgradedFirst) throws Exception {
    Members members = new Members(folder);
    members.configure(SUSPENDS);
    startAll(Release.LATEST, members, SUSPENDS);
    awaitFormat(members, 5);
    awaitFinality(members, 1);
    isolateNodeThree(members);
    increment(members, 3, "tail");
    released.remove(3).kill();
    CompletableFuture<Void> writes = CompletableFuture.runAsync(() -> write(members));
    Members.await("the suspension", () -> members.suspended(1).equals(List.of("node-3")));

    upgrade(members, writes, 1, 2);
    assertThat(members.suspended(1)).containsExactly("node-3");
    if (!isUpgradedFirst) {
      released.put(3, start(Release.LATEST, members, 3, SUSPENDS));
      members.awaitCount(1, "/v1/entities/counter/tail", 1);
      awaitFinality(members, 3);
    }
    upgrade(members, writes, 3);
    assertEachWriteOnce(members, writes);
    awaitState(members, "/v1/entities/counter/tail", "{\"value\":1}", 1);
  }

  @Test
  void anOlderReleaseIsRefusedWithTheRemedyAndLosesNothing() throws Exception {
    Members members = new Members(folder);
    startAll(Release.SIXTH, members);
    awaitFinality(members, 1);
    increment(members, 1, "all");
    released.remove(1).close();
    replaced.put(1, members.builder(1).startRestarting());
    for (int node : List.of(1, 2)) {
      String remedy = node == 1 ? "Stop node-2, and start the newer" : "upgrade the older node";
      Members.await(
          "the remedy at node " + node,
          () -> members.http(node).get("/v1/replicas").body().toString().contains(remedy));
      increment(members, node, "all");
    }

    replaced.remove(1).stop();
    assertThatThrownBy(() -> start(Release.SIXTH, members, 1))
        .hasMessageContaining("start the newer release again");

    released.values().forEach(ReleasedNode::close);
    for (int node = 1; node <= 3; node++) {
      replaced.put(node, members.builder(node).startRestarting());
    }
    awaitState(members, "/v1/entities/counter/all", "{\"value\":3}", 3);
  }

  private void upgrade(Members members, CompletableFuture<Void> writes, int... nodes)
      throws Exception {
    for (int node : nodes) {
      Optional.ofNullable(released.remove(node)).ifPresent(ReleasedNode::close);
      replaced.put(node, members.builder(node).startRestarting());
      awaitFinality(members, node);
      awaitRounds(5, writes);
    }
  }

  private static void isolateNodeThree(Members members) {
    Map<String, ?> others = Map.of("from", List.of("node-1", "node-2"));
    members.http(3).post("/v1/faults/partition", others).expectSuccess();
  }

  private static void increment(Members members, int node, String id) {
    members
        .http(node)
        .post("/v1/entities/counter/" + id, Map.of("command", "increment"))
        .expectSuccess();
  }

  /** Waits until an entity has this many events at all nodes, and checks its state. */
  private static void awaitState(Members members, String entity, String state, int events)
      throws Exception {
    for (int node = 1; node <= 3; node++) {
      JsonHttp http = members.http(node);
      Members.await(
          "the events of " + entity,
          () -> http.get(entity + "/history").body().path("total").asInt() == events);
      assertThat(http.get(entity).body().path("state")).hasToString(state);
    }
  }

  private static void awaitFormat(Members members, int version) throws Exception {
    for (int node = 1; node <= 3; node++) {
      JsonHttp http = members.http(node);
      Members.await(
          "format " + version,
          () -> http.get("/v1/replicas").body().at("/forms/written").asInt() == version);
    }
  }

  private static void awaitFinality(Members members, int node) throws Exception {
    Map<String, String> take = Map.of("command", "take", "owner", "ada");
    Members.await(
        "a final write",
        () -> {
          try {
            return members
                    .http(node)
                    .post("/v1/entities/claim/c?write=final&timeout=2s", take)
                    .status()
                == 200;
          } catch (UncheckedIOException e) {
            return false; // a node restarts to return with a tail
          }
        });
  }

  private void startAll(Release release, Members members, String... settings) {
    release.requireJars();
    NodeGroup.inParallel(
        List.of(1, 2, 3), node -> released.put(node, start(release, members, node, settings)));
  }

  private void assertEachWriteOnce(Members members, CompletableFuture<Void> writes)
      throws Exception {
    awaitRounds(5, writes);
    enough = true;
    writes.join();

    for (String entity : ENTITIES) {
      Members.await(
          entity + " is final and the same everywhere",
          () -> {
            JsonNode first = entity(members, 1, entity);
            return first.path("final").asBoolean()
                && first.equals(entity(members, 2, entity))
                && first.equals(entity(members, 3, entity));
          });
    }
    assertThat(entity(members, 1, "counter/all").at("/state/value").asInt())
        .isEqualTo(rounds.get());
    assertThat(
            entity(members, 1, "cart/all")
                .at("/state/items")
                .valueStream()
                .mapToInt(JsonNode::asInt)
                .sum())
        .isEqualTo(rounds.get());
    assertThat(entity(members, 1, "profile/all").at("/state/fields/round").asInt())
        .isEqualTo(rounds.get() - 1);
    for (int node = 1; node <= 3; node++) {
      JsonHttp http = members.http(node);
      Members.await(
          "the store has all",
          () -> http.get("/v1/data/all").body().path("value").size() == rounds.get());
    }
  }

  private static ReleasedNode start(
      Release release, Members members, int node, String... settings) {
    try {
      String plugins = "converge.entities.plugins = \"" + members.plugins() + "\"";
      return ReleasedNode.start(
          release, members.config(node), plugins, String.join("\n", settings));
    } catch (java.io.IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static JsonNode entity(Members members, int node, String entity) {
    return members.http(node).get("/v1/entities/" + entity).body();
  }

  private void awaitRounds(int more, CompletableFuture<Void> writes) throws Exception {
    int before = rounds.get();
    Members.await(
        "clients go on",
        () -> {
          if (writes.isCompletedExceptionally()) {
            writes.join();
          }
          return rounds.get() >= before + more;
        });
  }

  /** The client asks another node where one is gone; what it repeats counts once. */
  private void write(Members members) {
    List<URI> nodes =
        IntStream.rangeClosed(1, 3)
            .mapToObj(node -> URI.create("http://" + members.config(node).http()))
            .toList();
    ConvergeClient client = ConvergeClient.builder().nodes(nodes).build();
    while (!enough) {
      join(client.counter("all").increment(1));
      // A cart limits the additions of one item, and a fast machine does thousands of rounds.
      join(client.cart("all").add("tea-" + rounds.get() / 500, 1));
      join(client.document("profile", "all").patch(Map.of("round", rounds.get())));
      for (int node = 1; !add(members.http(node), "" + rounds.get()); node = node % 3 + 1) {}
      rounds.incrementAndGet();
    }
  }

  private static void join(CompletionStage<?> stage) {
    stage.toCompletableFuture().join();
  }

  private static boolean add(JsonHttp node, String element) {
    try {
      Map<String, String> operation = Map.of("type", "gset", "op", "add", "element", element);
      return node.post("/v1/data/all", operation).status() == 200;
    } catch (UncheckedIOException e) {
      return false;
    }
  }
}
