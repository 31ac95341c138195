package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.client.ConvergeClient;
import dev.converge.multinode.suite.JsonHttp;
import dev.converge.node.ConvergeNode;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes of the last release are upgraded one by one, and back, while clients write. */
@Tag("integration")
class RollingReplacementTest {
  private static final List<String> ENTITIES = List.of("counter/all", "cart/all", "profile/all");

  private final List<ReleasedNode> released = new ArrayList<>();
  private final List<ConvergeNode> replaced = new ArrayList<>();

  @TempDir private Path folder;
  private final AtomicInteger rounds = new AtomicInteger();
  private volatile boolean enough;

  @AfterEach
  void stop() {
    enough = true;
    released.forEach(ReleasedNode::kill);
    replaced.forEach(ConvergeNode::stop);
  }

  @Test
  void nothingIsLostOrCountedTwiceThereAndBack() throws Exception {
    Members members = new Members(folder);
    IntStream.rangeClosed(1, 3)
        .mapToObj(node -> CompletableFuture.supplyAsync(() -> start(members, node)))
        .toList()
        .forEach(starting -> released.add(starting.join()));
    CompletableFuture<Void> writes = CompletableFuture.runAsync(() -> write(members));

    for (int node = 1; node <= 3; node++) {
      awaitRounds(5, writes);
      released.get(node - 1).close();
      replaced.add(members.start(node));
      awaitConnected(members);
    }
    for (int node = 1; node <= 3; node++) {
      awaitRounds(5, writes);
      replaced.get(node - 1).stop();
      released.add(start(members, node));
      awaitConnected(members);
    }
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

  private static ReleasedNode start(Members members, int node) {
    try {
      return ReleasedNode.start(Release.SECOND, members.config(node));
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
