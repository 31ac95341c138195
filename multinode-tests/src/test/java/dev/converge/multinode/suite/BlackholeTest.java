package dev.converge.multinode.suite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.CausalGCounter;
import dev.converge.multinode.MultiNode;
import dev.converge.multinode.MultiNodeTest;
import dev.converge.multinode.NodeContext;
import dev.converge.node.extension.Converge;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.DistributedData;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreType;
import java.time.Duration;
import org.apache.pekko.cluster.Cluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The test conductor's blackhole stops the replication of nodes that run in a Pekko cluster. */
@Tag("integration")
@MultiNodeTest(nodes = {"a", "b"})
class BlackholeTest {
  private static final Key<CausalGCounter> TOTAL = Key.of("total", StoreType.GCOUNTER);
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @Test
  void bothSidesOfABlackholeWriteAloneAndConvergeAfterwards(MultiNode group) {
    group.runOnAll(node -> {
      Cluster.get(node.system()).join(node.address("a"));
      Converge.start(node.system(), builder -> {}).started().toCompletableFuture().join();
    });
    group.runOn("a", node -> add(node, 1));
    group.await("b has the first write", LIMIT, () -> total(group, "b") == 1);

    group.cut("a", "b");
    group.runOn("a", node -> add(node, 5));
    group.runOn("b", node -> add(node, 7));
    group.await("Pekko notices", LIMIT, () -> group.callOn("a", BlackholeTest::isAlone));
    assertThat(total(group, "a")).isEqualTo(6);
    assertThat(total(group, "b")).isEqualTo(8);

    group.heal();
    group.await("both converge", LIMIT, () -> total(group, "a") == 13 && total(group, "b") == 13);
  }

  private static boolean isAlone(NodeContext node) {
    return !Cluster.get(node.system()).state().getUnreachable().isEmpty();
  }

  private static DistributedData store(NodeContext node) {
    return Converge.get(node.system()).started().toCompletableFuture().join().store();
  }

  private static void add(NodeContext node, long amount) {
    store(node)
        .update(TOTAL, (n, writer) -> n.withIncrement(writer.replica(), amount), Consistency.LOCAL)
        .toCompletableFuture()
        .join();
  }

  private static long total(MultiNode group, String name) {
    return group.<Long>callOn(
        name,
        node ->
            store(node)
                .get(TOTAL, Consistency.LOCAL)
                .toCompletableFuture()
                .join()
                .map(counter -> counter.value().longValue())
                .orElse(0L));
  }
}
