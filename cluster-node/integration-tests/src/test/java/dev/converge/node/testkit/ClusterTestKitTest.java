package dev.converge.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.CausalGCounter;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.ConvergeNode;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreType;
import dev.converge.node.testing.Waits;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class ClusterTestKitTest {
  private static final Key<CausalGCounter> VISITS = Key.of("visits", StoreType.GCOUNTER);

  record Added(long by) {}

  /** A state without {@code equals}. */
  static final class Total {
    long sum;

    @Override
    public String toString() {
      return "sum " + sum;
    }
  }

  private static final class Sum extends ReplicatedEntity<Added, Added, Total> {
    private final long factor;

    Sum(long factor) {
      this.factor = factor;
    }

    @Override
    public Total emptyState() {
      return new Total();
    }

    @Override
    public Effect<Added> onCommand(Total state, Added command) {
      return Effect.persist(command);
    }

    @Override
    public Total onEvent(Total state, Added event, EventContext context) {
      state.sum += factor * event.by();
      return state;
    }
  }

  private static final EntityType<Added, Added, Total> SUM = sum("sum", 1);

  private static EntityType<Added, Added, Total> sum(String name, long factor) {
    return EntityType.of(name, () -> new Sum(factor));
  }

  private static long add(ConvergeNode node, EntityType<Added, Added, Total> type, long by) {
    var entity = node.entities().get(type, "x");
    return entity.run(new Added(by)).toCompletableFuture().join().state().sum;
  }

  private static void visit(ConvergeNode node) {
    node.store()
        .update(VISITS, (n, writer) -> n.withIncrement(writer.replica(), 1), Consistency.LOCAL)
        .toCompletableFuture()
        .join();
  }

  @Test
  void aPartitionOutlastsRestartsOfBothSidesAndHealingMergesEntitiesAndTheStore() {
    Path data;
    List<ConvergeNode> last;
    try (var cluster = ClusterTestKit.start(3, SUM)) {
      data = cluster.directory();
      cluster.partition(3);
      add(cluster.node(1), SUM, 5);
      add(cluster.node(3), SUM, 7);
      visit(cluster.node(1));
      visit(cluster.node(3));

      cluster.stop(1);
      assertThatIllegalStateException().isThrownBy(() -> cluster.awaitConverged(1, 2));
      cluster.restart(3);
      cluster.restart(1);
      cluster.awaitConverged(1, 2);
      assertThat(add(cluster.node(2), SUM, 0)).isEqualTo(5);
      assertThat(add(cluster.node(3), SUM, 0)).isEqualTo(7);

      cluster.heal();
      cluster.awaitConverged();
      last = cluster.nodes();
      for (ConvergeNode node : last) {
        var visits = node.store().get(VISITS, Consistency.LOCAL).toCompletableFuture().join();
        assertThat(visits.orElseThrow().value().longValue()).isEqualTo(2);
        assertThat(add(node, SUM, 0)).isEqualTo(12);
      }
    }
    assertThat(data).doesNotExist();
    assertThat(last).hasSize(3).allMatch(node -> node.terminated().toCompletableFuture().isDone());
  }

  @Test
  void aTimeoutShowsEachNodesCopyOfWhatDiffers() {
    var single = sum("odd", 1);
    var doubling = sum("odd", 2);
    try (var cluster =
        ClusterTestKit.builder(2)
            .configure(node -> node.host(SUM))
            .configure(1, node -> node.host(single))
            .configure(2, node -> node.host(doubling))
            .settings("converge.documents.note {}")
            .start()) {
      assertThat(cluster.node(2).entities().hostedTypes()).containsKey("note");
      add(cluster.node(1), single, 1);
      visit(cluster.node(1));
      Waits.await("only the states differ")
          .untilAsserted(() ->
              assertThat(Convergence.difference(cluster.nodes()).orElse(""))
                  .contains("entity odd/x has the same events but different states")
                  .contains("Total.sum", "node-1: sum 1 at", "node-2: sum 2 at")
                  .doesNotContain("visits"));

      cluster.partition(2);
      add(cluster.node(1), SUM, 5);
      add(cluster.node(2), doubling, 1);
      visit(cluster.node(2));
      assertThatThrownBy(() -> cluster.awaitConverged(Duration.ofMillis(100)))
          .isInstanceOf(AssertionError.class)
          .hasMessageContainingAll(
              "entity odd/x has different events",
              "entity sum/x is not on every node:\n    node-1: sum 5 at",
              "node-2: absent",
              "store key visits has different values:\n    node-1: gcounter 1\n",
              "node-2: gcounter 2",
              "A network partition separates node-1 from node-2; call heal() first");

      assertThatIllegalArgumentException()
          .isThrownBy(() -> cluster.node(0))
          .withMessageContaining("numbered 1 to 2");
      assertThatIllegalArgumentException().isThrownBy(() -> cluster.partition(1, 2));
      assertThatIllegalArgumentException().isThrownBy(cluster::partition);
    }
  }

  @Test
  void aFailedStartNamesItsCause() {
    assertThatIllegalStateException()
        .isThrownBy(() -> ClusterTestKit.start(2, SUM, sum("sum", 2)))
        .withMessageContaining("'sum'");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ClusterTestKit.builder(1).settings("converge.http.prot = 1").start())
        .withMessageContaining("prot");
    assertThatIllegalArgumentException().isThrownBy(() -> ClusterTestKit.start(0));
  }
}
