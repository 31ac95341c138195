package tally;

import dev.converge.crdt.CausalGCounter;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreType;
import dev.converge.pekko.javadsl.ReplicatedEntityRef;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Runs three nodes in one JVM, and writes on both sides of a network partition. */
public final class ThreeNodes {
  private static final List<Peer> PEERS = List.of(peer(1), peer(2), peer(3));
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Key<CausalGCounter> VISITS = Key.of("visits", StoreType.GCOUNTER);

  public static void main(String[] args) throws Exception {
    try (ConvergeNode first = start(peer(1));
        ConvergeNode second = start(peer(2));
        ConvergeNode third = start(peer(3))) {
      while (!first.isReady() || !second.isReady() || !third.isReady()) {
        Thread.sleep(50);
      }
      third.faults().cut(Set.of("node-1", "node-2"));

      // Each node has an actor for the same entity.
      Long added = join(tally(first).askWithStatus(replyTo -> new Tally.Add(5, replyTo), TIMEOUT));
      System.out.println("node-1 adds: " + added);
      Long reset = join(tally(third).ask(replyTo -> new Tally.ResetTo(100, replyTo), TIMEOUT));
      System.out.println("node-3, isolated, resets: " + reset);

      // A CRDT in the store merges without a conflict rule.
      for (ConvergeNode node : List.of(first, third)) {
        visit(node);
      }

      third.faults().heal();
      while (value(first) != value(third) || value(second) != value(third) || visits(second) < 2) {
        Thread.sleep(50);
      }
      System.out.println("all three, healed: " + value(second));
      System.out.println("visits in the store: " + visits(second));
    }
  }

  private static Peer peer(int n) {
    Endpoint remote = new Endpoint("127.0.0.1", 25570 + n);
    Endpoint http = new Endpoint("127.0.0.1", 8570 + n);
    return new Peer("node-" + n, remote, http);
  }

  private static ConvergeNode start(Peer self) throws Exception {
    NodeConfig config =
        NodeConfig.builder(self.name())
            .dataDir(Files.createTempDirectory("tally"))
            .http(self.http())
            .remote(self.remote())
            .peers(PEERS)
            .faultsEnabled(true) // fault injection; never enable in production
            .build();
    return ConvergeNode.builder(config).serve(Tally.TYPE).start();
  }

  private static ReplicatedEntityRef<Tally.Command> tally(ConvergeNode node) {
    return node.entityRefFor(Tally.TYPE, "visitors");
  }

  private static long value(ConvergeNode node) {
    return join(tally(node).ask(Tally.GetValue::new, TIMEOUT));
  }

  private static void visit(ConvergeNode node) {
    join(node.store().update(VISITS, (n, w) -> n.withIncrement(w.replica(), 1), Consistency.LOCAL));
  }

  private static long visits(ConvergeNode node) {
    var counter = join(node.store().get(VISITS, Consistency.LOCAL));
    return counter.orElse(CausalGCounter.empty()).value().longValue();
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
