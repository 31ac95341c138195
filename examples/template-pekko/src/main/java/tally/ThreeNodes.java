package tally;

import dev.converge.crdt.CausalGCounter;
import dev.converge.node.ConvergeNode;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreType;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.pekko.javadsl.ReplicatedEntityRef;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Runs three nodes in one JVM, and writes on both sides of a network partition. */
public final class ThreeNodes {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Key<CausalGCounter> VISITS = Key.of("visits", StoreType.GCOUNTER);

  public static void main(String[] args) {
    try (var cluster = ClusterTestKit.start(3, Tally.TYPE)) {
      cluster.partition(3);

      // Each node has an actor for the same entity.
      System.out.println("node-1 adds: " + add(cluster.node(1), 5));
      System.out.println("node-3, isolated, resets: " + reset(cluster.node(3), 100));

      // A CRDT in the store merges without a conflict rule.
      visit(cluster.node(1));
      visit(cluster.node(3));

      cluster.heal();
      cluster.awaitConverged();
      System.out.println("all three, healed: " + value(cluster.node(2)));
      System.out.println("visits in the store: " + visits(cluster.node(2)));
    }
  }

  private static ReplicatedEntityRef<Tally.Command> tally(ConvergeNode node) {
    return node.entityRefFor(Tally.TYPE, "visitors");
  }

  static long add(ConvergeNode node, long amount) {
    return join(tally(node).<Long>askWithStatus(to -> new Tally.Add(amount, to), TIMEOUT));
  }

  static long reset(ConvergeNode node, long value) {
    return join(tally(node).<Long>ask(to -> new Tally.ResetTo(value, to), TIMEOUT));
  }

  static long value(ConvergeNode node) {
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
