package dev.converge.multinode.release;

import static dev.converge.multinode.release.Features.patch;
import static dev.converge.multinode.release.Features.path;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig.Resolver;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Has three nodes write escrows, leases, and documents and carts that have expired or were purged.
 * Each exists as events, with the id {@code new}, and as a snapshot, with the id {@code old}. The
 * nodes need a fast clock, so they run in this program, and that on the release's jars.
 */
public final class LifetimesFixtureWriter extends ClusterFixtureWriter {
  static final List<String> IDS = List.of("new", "old");

  private static final List<String> TYPES = List.of("escrow", "lease", "draft", "basket", "cart");

  private static final String LIFETIMES =
      """
      converge {
        entities.offline-horizon = 1m
        lifetimes {
          draft.expire-after = 10minutes
          basket { expire-after = 10minutes, purge-after = 1minutes }
          cart { expire-after = 10minutes, purge-after = 1minutes }
        }
      }
      """;

  private final List<ConvergeNode> nodes = new ArrayList<>();

  private LifetimesFixtureWriter(Release release, Path folder) {
    super(release, folder);
    declareTypes(members);
    members.configure(LIFETIMES);
    members.moveClocks(Duration.ofHours(-20));
  }

  /** Takes the release's folder, and one to work in. */
  public static void main(String[] args) throws Exception {
    Release release = Release.at(Path.of(args[0])).part("lifetimes");
    new LifetimesFixtureWriter(release, Path.of(args[1])).write();
  }

  static void declareTypes(Members members) {
    members.declare("draft", Resolver.FIELD_MERGE);
    members.declare("basket", Resolver.FIELD_MERGE);
  }

  @Override
  void writeData() throws Exception {
    try {
      restart(Duration.ofMinutes(1));
      writeEntities("old", OutageFixtureWriter.OLD_EVENTS);
      for (int node = 1; node <= 3; node++) {
        awaitCompaction(node);
      }
      restart(Members.FOR_EVER);
      writeEntities("new", 2);
      recordAnswers();
    } finally {
      nodes.forEach(ConvergeNode::stop);
    }
    assertThat(namedValues(1)).contains("linearizable-types");
  }

  private void restart(Duration retention) throws Exception {
    nodes.forEach(ConvergeNode::stop);
    nodes.clear();
    members.keep(Duration.ofSeconds(1), retention);
    for (int node = 1; node <= 3; node++) {
      nodes.add(members.start(node));
    }
    Members.await("a cluster", () -> nodes.stream().allMatch(ConvergeNode::isReady));
  }

  /** Leaves an escrow with 200 units of which 120 are available, and a lease that Ada holds. */
  private void writeEntities(String id, int rounds) throws Exception {
    String lease = path("lease", id) + "?timeout=30s";
    Map<String, ?> acquire =
        Map.of("command", "acquire", "owner", "ada", "durationMillis", 86_400_000);
    long token =
        members.http(1).post(lease, acquire).expectSuccess().body().at("/state/token").asLong();
    post(1, "escrow", id, Map.of("command", "add", "amount", 200));
    post(1, "escrow", id, Map.of("command", "take", "amount", 80));
    for (int i = 0; i < rounds; i++) {
      post(1, "escrow", id, Map.of("command", i % 2 == 0 ? "take" : "return", "amount", 1));
      members.http(1).post(lease, Map.of("command", "renew", "token", token)).expectSuccess();
      patch(members.http(1), path("draft", id), Map.of("line", "tea"));
      patch(members.http(1), path("basket", id), Map.of("line", "tea"));
      post(1, "cart", id, Map.of("command", "add", "item", "tea"));
    }
    passTimeUntil("the expiry", () -> history(1, "draft", id, "total") > rounds);
    for (String type : List.of("basket", "cart")) {
      passTimeUntil("the purge", () -> history(1, type, id, "total") > rounds + 1);
    }
  }

  private void awaitCompaction(int node) throws Exception {
    for (String type : TYPES) {
      passTimeUntil(
          "the compaction of the " + type,
          () -> members.isIdle(node) && history(node, type, "old", "truncatedBefore") > 100);
    }
  }

  private int history(int node, String type, String id, String field) {
    return get(node, path(type, id) + "/history?limit=1").path(field).asInt();
  }

  /** The clocks move in steps, because timers pause until all nodes have seen the new time. */
  private void passTimeUntil(String what, Callable<Boolean> condition) throws Exception {
    AtomicLong nextStep = new AtomicLong(System.nanoTime());
    Members.await(
        what,
        () -> {
          if (System.nanoTime() - nextStep.get() > 0) {
            members.moveClocks(Duration.ofMinutes(15));
            nextStep.set(System.nanoTime() + Duration.ofSeconds(6).toNanos());
          }
          return members.isIdle(1) && condition.call();
        });
  }

  private void recordAnswers() throws Exception {
    List<String> paths = new ArrayList<>();
    for (String id : IDS) {
      for (String type : TYPES) {
        awaitFinal(1, path(type, id));
        paths.addAll(List.of(path(type, id), path(type, id) + "/history?from=-2"));
      }
    }
    String cursor = Features.next(members.http(1), "/v1/feed?limit=1");
    paths.add("/v1/feed?limit=10&from=" + cursor);
    record(paths, 1, 3);
  }
}
