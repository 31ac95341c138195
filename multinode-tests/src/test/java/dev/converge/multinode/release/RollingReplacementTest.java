package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.client.ConvergeClient;
import dev.converge.multinode.suite.JsonHttp;
import dev.converge.node.RestartingNode;
import dev.converge.pekko.wire.Forms;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Three nodes of a release are upgraded one by one while clients write. */
@Tag("integration")
class RollingReplacementTest {
  private static final String SUSPENDS = "converge.replicas.suspend-after = 10s";

  /** Covers the detection of a failure, the setting, and the vote. */
  private static final long SUSPENSION_OVERDUE_MILLIS = 25_000;

  private static final List<String> ENTITIES = List.of("counter/all", "cart/all", "profile/all");

  private final List<ReleasedNode> released = new ArrayList<>();
  private final Map<Integer, RestartingNode> replaced = new HashMap<>();

  @TempDir private Path folder;
  private final AtomicInteger rounds = new AtomicInteger();
  private volatile boolean enough;

  @AfterEach
  void stop() {
    enough = true;
    released.forEach(ReleasedNode::kill);
    replaced.values().forEach(RestartingNode::stop);
  }

  /** The oldest release that can be in a cluster with this one, and the latest two. */
  static List<Release> releases() {
    return List.of(Release.SECOND, Release.FIFTH, Release.SIXTH);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void nothingIsLostOrCountedTwiceThereAndBack(Release release) throws Exception {
    Members members = new Members(folder);
    startAll(release, members);
    CompletableFuture<Void> writes = CompletableFuture.runAsync(() -> write(members));

    for (int node = 1; node <= 3; node++) {
      awaitRounds(5, writes);
      released.get(node - 1).close();
      startCurrent(members, node, "");
    }
    for (int node = 1; node <= 3; node++) {
      awaitRounds(5, writes);
      replaced.get(node).stop();
      released.add(start(release, members, node));
      awaitConnected(members);
    }
    assertEachWriteOnce(members, writes);
  }

  @Test
  void suspensionBeginsOnceEveryMemberIsUpgradedAndHasTheSetting() throws Exception {
    Members members = new Members(folder);
    startAll(Release.FOURTH, members);
    CompletableFuture<Void> writes = CompletableFuture.runAsync(() -> write(members));
    for (int node = 1; node <= 2; node++) {
      awaitRounds(5, writes);
      released.get(node - 1).close();
      startCurrent(members, node, SUSPENDS);
    }

    assertNotSuspendedAfter(replaced.get(2)::stop, members, writes);
    startCurrent(members, 2, SUSPENDS);
    assertNotSuspendedAfter(released.get(2)::close, members, writes);
    startCurrent(members, 3, "");
    assertNotSuspendedAfter(replaced.get(3)::stop, members, writes);
    startCurrent(members, 3, SUSPENDS);

    Members.await(
        "the format of suspensions",
        () -> replicas(members).at("/forms/written").asInt() >= Forms.RETURNS);
    awaitFinality(members);
    replaced.get(3).stop();
    awaitFinality(members);
    assertThat(members.suspended(1)).containsExactly("node-3");
    awaitRounds(5, writes);
    replaced.put(
        3, members.builder(3).settings(ConfigFactory.parseString(SUSPENDS)).startRestarting());
    Members.await(
        "node 3 has returned",
        () ->
            members.suspended(1).isEmpty()
                && replaced.get(3).node().isReady()
                && !replaced.get(3).node().over().toCompletableFuture().isDone());
    assertEachWriteOnce(members, writes);
  }

  @Test
  void anUpgradeWhileANodeIsSuspendedCanBeHeldBackAndRolledBack() throws Exception {
    Members members = new Members(folder);

    startAll(Release.FIFTH, members, SUSPENDS);
    awaitFormat(members, Forms.RETURNS);
    awaitFinality(members);
    members
        .http(3)
        .post("/v1/faults/partition", Map.of("from", List.of("node-1", "node-2")))
        .expectSuccess();
    members
        .http(3)
        .post("/v1/entities/counter/tail", Map.of("command", "increment"))
        .expectSuccess();
    released.get(2).kill();
    CompletableFuture<Void> writes = CompletableFuture.runAsync(() -> write(members));
    Members.await("the suspension", () -> members.suspended(1).equals(List.of("node-3")));

    // The suspended node holds the format back, even without the setting.
    upgrade(members, writes, 1, 2);
    assertThat(members.suspended(1)).containsExactly("node-3");
    rollBack(members, writes, 1, 2);
    members.holdUpgrade(1, true);
    upgrade(members, writes, 1, 2, 3);
    awaitFormat(members, Forms.RETURNS);
    rollBack(members, writes, 3, 2, 1);
    members.holdUpgrade(1, false);
    upgrade(members, writes, 1, 2, 3);
    awaitFormat(members, Forms.CHECKPOINTS);
    upgrade(members, writes, 3); // this restart writes the first checkpoint

    assertEachWriteOnce(members, writes);
    for (int node = 1; node <= 3; node++) {
      assertThat(entity(members, node, "counter/tail").at("/state/value").asInt()).isOne();
    }
  }

  private void upgrade(Members members, CompletableFuture<Void> writes, int... nodes)
      throws Exception {
    for (int node : nodes) {
      released.get(node - 1).close();
      Optional.ofNullable(replaced.remove(node)).ifPresent(RestartingNode::stop);
      replaced.put(
          node,
          members.builder(node).settings(ConfigFactory.parseString(SUSPENDS)).startRestarting());
      awaitFinality(members, node);
      awaitRounds(5, writes);
    }
  }

  private void rollBack(Members members, CompletableFuture<Void> writes, int... nodes)
      throws Exception {
    for (int node : nodes) {
      replaced.remove(node).stop();
      released.set(node - 1, start(Release.FIFTH, members, node, SUSPENDS));
      awaitFinality(members, node);
      awaitRounds(5, writes);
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

  private void assertNotSuspendedAfter(
      Runnable stop, Members members, CompletableFuture<Void> writes) throws Exception {
    awaitFinality(members);
    stop.run();
    awaitRounds(5, writes);
    Members.await(
        "finality waits for the stopped node",
        () -> {
          assertThat(members.suspended(1)).isEmpty();
          return replicas(members).path("finalityLagMillis").asLong() > SUSPENSION_OVERDUE_MILLIS;
        });
  }

  private static void awaitFinality(Members members) throws Exception {
    awaitFinality(members, 1);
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

  private static JsonNode replicas(Members members) {
    return members.http(1).get("/v1/replicas").expectSuccess().body();
  }

  private void startAll(Release release, Members members, String... settings) {
    release.requireJars();
    IntStream.rangeClosed(1, 3)
        .mapToObj(
            node -> CompletableFuture.supplyAsync(() -> start(release, members, node, settings)))
        .toList()
        .forEach(starting -> released.add(starting.join()));
  }

  private void startCurrent(Members members, int node, String settings) throws Exception {
    replaced.put(
        node,
        members.builder(node).settings(ConfigFactory.parseString(settings)).startRestarting());
    awaitConnected(members);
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
      return ReleasedNode.start(release, members.config(node), settings);
    } catch (java.io.IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits until every node reaches every replica, whichever version runs at either end. */
  private static void awaitConnected(Members members) throws Exception {
    for (int node = 1; node <= 3; node++) {
      JsonHttp http = members.http(node);
      Members.await(
          "node " + node + " reaches all replicas",
          () ->
              http.get("/v1/replicas")
                  .body()
                  .path("members")
                  .findValuesAsText("reachable")
                  .equals(List.of("true", "true", "true")));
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
