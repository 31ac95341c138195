package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.multinode.suite.JsonHttp;
import dev.converge.node.ConvergeNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Upgrades three nodes of the last release and rolls them back, while a client writes to every
 * running node. The old nodes' link ports are blocked, so they use Pekko remoting among themselves
 * and receive nothing from upgraded nodes. The program of {@link FirewalledUpgradeTest}.
 */
final class FirewalledUpgrade {
  private static final List<Integer> ALL = List.of(1, 2, 3);
  private static final String COUNTER = "/v1/entities/counter/all";
  private static final String PROFILE = "/v1/entities/profile/all";
  private static final String KEY = "/v1/data/all";
  private static final Map<String, String> INCREMENT = Map.of("command", "increment");

  private final Members members;
  private final AtomicInteger acknowledged = new AtomicInteger();

  /** The nodes that the client writes to. Guarded by this. */
  private final Set<Integer> serving = new TreeSet<>();

  private Future<?> client = new CompletableFuture<Void>();

  private FirewalledUpgrade(Members members) {
    this.members = members;
  }

  /** Takes the data directory and the first port. The old nodes end with this process. */
  public static void main(String[] arguments) {
    try {
      new FirewalledUpgrade(new Members(Path.of(arguments[0]), Integer.parseInt(arguments[1])))
          .run();
      System.exit(0);
    } catch (Exception | AssertionError e) {
      e.printStackTrace(System.out);
      System.exit(1);
    }
  }

  private void run() throws Exception {
    List<CompletableFuture<ReleasedNode>> starting =
        ALL.stream().map(node -> CompletableFuture.supplyAsync(() -> startOld(node))).toList();
    List<ReleasedNode> old = new ArrayList<>();
    starting.forEach(node -> old.add(node.join()));
    client =
        Executors.newSingleThreadScheduledExecutor()
            .scheduleWithFixedDelay(this::write, 0, 250, TimeUnit.MILLISECONDS);
    serveAll();
    awaitAgreement("before the upgrade");

    serveAll();
    List<ConvergeNode> upgraded = new ArrayList<>();
    for (int node : ALL) {
      withdraw(node);
      old.get(node - 1).close();
      upgraded.add(members.start(node));
      serve(node);
      checkReplication("upgrade-" + node, node);
    }
    awaitAgreement("after the upgrade");

    serveAll();
    for (int node : ALL) {
      withdraw(node);
      upgraded.get(node - 1).stop();
      old.set(node - 1, startOld(node));
      serve(node);
      checkReplication("rollback-" + node, node);
    }
    awaitAgreement("after the rollback");
    old.forEach(ReleasedNode::kill);
  }

  private ReleasedNode startOld(int node) {
    try {
      return ReleasedNode.start(Release.SECOND, members.config(node));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Writes to each serving node without retries, so any rejection fails the scenario. */
  private synchronized void write() {
    for (int node : serving) {
      JsonHttp http = members.http(node);
      http.post(COUNTER, INCREMENT).expectSuccess();
      http.post(KEY, Map.of("type", "gcounter", "op", "increment")).expectSuccess();
      Map<String, Integer> fields = Map.of("write", acknowledged.get());
      http.post(PROFILE, Map.of("command", "patch", "fields", fields)).expectSuccess();
      acknowledged.incrementAndGet();
    }
  }

  private synchronized void withdraw(int node) {
    serving.remove(node);
  }

  private void serveAll() throws Exception {
    for (int node : ALL) {
      serve(node);
    }
  }

  /** Adds a node to those that the client writes to, and waits until it has been written to. */
  private void serve(int node) throws Exception {
    JsonHttp http = members.http(node);
    await(
        "node " + node + " is ready",
        () ->
            http.get("/health/ready").status() == 200
                && http.get("/v1/replicas").body().path("refusesWrites").isNull());
    int before;
    synchronized (this) {
      serving.add(node);
      before = acknowledged.get();
    }
    await("the client writes", () -> acknowledged.get() >= before + ALL.size());
  }

  /**
   * Checks that the two nodes which run the same release replicate. At the first step of the
   * upgrade, also checks that the firewall is effective.
   */
  private void checkReplication(String step, int replaced) throws Exception {
    String probe = "/v1/entities/counter/" + step;
    int partner = replaced == 2 ? 1 : 3;
    boolean isFirst = step.equals("upgrade-1");
    if (isFirst) {
      members.http(1).post(probe, Map.of("command", "increment", "by", 10)).expectSuccess();
    }
    members.http(2).post(probe, INCREMENT).expectSuccess();
    await(step + ": node 2 reaches node " + partner, () -> count(partner, probe) > 0);
    if (isFirst) {
      assertThat(count(2, probe)).as("an old node's count, behind the firewall").isEqualTo(1);
    }
  }

  private int count(int node, String counter) {
    return body(node, counter).at("/state/value").asInt();
  }

  /** Pauses the client, and waits until every node holds exactly the acknowledged writes. */
  private void awaitAgreement(String when) throws Exception {
    ALL.forEach(this::withdraw);
    int expected = acknowledged.get();
    for (int node : ALL) {
      await(
          when + ": node " + node + " has counted " + expected + " writes",
          () ->
              count(node, COUNTER) == expected
                  && body(node, KEY).path("value").asInt() == expected);
    }
    for (String entity : List.of(COUNTER, PROFILE)) {
      await(
          when + ": " + entity + " is final and the same everywhere",
          () -> {
            JsonNode first = body(1, entity);
            return first.path("final").asBoolean()
                && first.equals(body(2, entity))
                && first.equals(body(3, entity));
          });
    }
  }

  private JsonNode body(int node, String path) {
    return members.http(node).get(path).body();
  }

  private void await(String what, Callable<Boolean> condition) throws Exception {
    Members.await(
        what,
        () -> {
          if (client.isDone()) {
            throw new AssertionError("the client has stopped: " + client.get());
          }
          return condition.call();
        });
  }
}
