package dev.converge.multinode.release;

import static dev.converge.multinode.release.Features.patch;
import static dev.converge.multinode.release.Features.path;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.config.NodeConfig.Resolver;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Has three nodes write escrows, leases, and documents and carts that have expired or were purged.
 * Each exists as events, with the id {@code new}, and as a snapshot, with the id {@code old}.
 */
final class LifetimesFixtureWriter extends ClusterFixtureWriter {
  static final List<String> IDS = List.of("new", "old");

  private static final List<String> TYPES = List.of("escrow", "lease", "draft", "basket", "cart");

  private static final String LIFETIMES =
      """
      converge {
        entities.offline-horizon = 5s
        lifetimes {
          draft.expire-after = 2s
          basket { expire-after = 2s, purge-after = 2s }
          cart { expire-after = 2s, purge-after = 2s }
        }
      }
      """;

  LifetimesFixtureWriter(Release release, Path folder) {
    super(release, folder);
    declareTypes(members);
  }

  static void declareTypes(Members members) {
    members.declare("draft", Resolver.FIELD_MERGE);
    members.declare("basket", Resolver.FIELD_MERGE);
  }

  @Override
  void writeData() throws Exception {
    writeEntities("old", OutageFixtureWriter.OLD_EVENTS);
    compact(1, 2, 3);
    writeEntities("new", 1);

    start("", 1, 2, 3);
    List<String> paths = new ArrayList<>(List.of("/v1/feed?limit=100"));
    for (String id : IDS) {
      for (String type : TYPES) {
        awaitFinal(1, path(type, id));
        paths.addAll(List.of(path(type, id), path(type, id) + "/history"));
      }
    }
    for (String type : TYPES) {
      assertThat(get(1, path(type, "old") + "/history").path("truncatedBefore").asInt())
          .as("compacted events of the %s", type)
          .isGreaterThan(100);
    }
    record(paths, 1, 3);
    stop(1, 2, 3);
    assertThat(namedValues(1)).contains("linearizable-types");
  }

  /** Leaves an escrow with 200 units of which 120 are available, and a lease that Ada holds. */
  private void writeEntities(String id, int rounds) throws Exception {
    start("", 1, 2, 3);
    post(1, "escrow", id, Map.of("command", "add", "amount", 200));
    post(1, "escrow", id, Map.of("command", "take", "amount", 80));
    Map<String, ?> acquire =
        Map.of("command", "acquire", "owner", "ada", "durationMillis", 86_400_000);
    post(1, "lease", id, acquire);
    long token = get(1, path("lease", id)).at("/state/token").asLong();
    for (int i = 0; i < rounds; i++) {
      post(1, "escrow", id, Map.of("command", i % 2 == 0 ? "take" : "return", "amount", 1));
      post(1, "lease", id, Map.of("command", "renew", "token", token));
      patch(members.http(1), path("draft", id), Map.of("line", "tea"));
      patch(members.http(1), path("basket", id), Map.of("line", "tea"));
      post(1, "cart", id, Map.of("command", "add", "item", "tea"));
    }
    if (rounds % 2 == 1) {
      post(1, "escrow", id, Map.of("command", "return", "amount", 1));
    }
    for (int node = 1; node <= 3; node++) {
      for (String type : TYPES) {
        get(node, path(type, id) + "?read=linearizable&timeout=30s");
      }
    }
    stop(1, 2, 3);

    start(LIFETIMES, 1, 2, 3);
    for (int node = 1; node <= 3; node++) {
      awaitEvent(node, path("draft", id), "\"expired\":true");
      awaitEvent(node, path("basket", id), "purged");
      awaitEvent(node, path("cart", id), "purged");
      for (String type : TYPES) {
        awaitFinal(node, path(type, id));
      }
      awaitIdle(node);
    }
    stop(1, 2, 3);
  }

  private void awaitEvent(int node, String entity, String text) throws Exception {
    Members.await(
        entity + " has " + text,
        () -> get(node, entity + "/history?from=-1").toString().contains(text));
  }
}
