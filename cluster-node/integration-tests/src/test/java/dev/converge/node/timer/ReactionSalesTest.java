package dev.converge.node.timer;

import static dev.converge.node.testing.Waits.await;
import static dev.converge.node.testing.Waits.done;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.escrow.Escrow;
import dev.converge.escrow.EscrowCommand;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.node.timer.Dispatch.Add;
import dev.converge.node.timer.Dispatch.Count;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReactionContext;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.batch.Batch;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class ReactionSalesTest {
  private static final EntityType<Add, Add, Count> QUOTA = Dispatch.COURIER.linearizable();

  private final Queue<Integer> quotas = new ConcurrentLinkedQueue<>();

  /** Fails the first time, after its batch. */
  private CompletionStage<?> sell(Add add, ReactionContext<Count> at) {
    return at.get(QUOTA, "ada")
        .thenCompose(quota -> {
          Batch batch = new Batch();
          batch.add(Dispatch.LOAN, "sale", new Add(1));
          batch.add(QUOTA, "uses", new Add(1));
          batch.add(Escrow.TYPE, "tea", new EscrowCommand.Take(quota.value()));
          return at.run("sell", batch).thenRun(() -> quotas.add(quota.value()));
        })
        .thenRun(() -> assertThat(quotas).hasSizeGreaterThan(1));
  }

  @Test
  void aReactionReadsALinearizableEntityAndTakesMoreThanItsNodesShareOnce() {
    var order =
        EntityType.of("order", Add.class, Dispatch.LOAN.factory())
            .onFinal("sell", Add.class, this::sell);
    try (ClusterTestKit cluster = ClusterTestKit.start(3, order, QUOTA, Dispatch.LOAN)) {
      Entities first = cluster.node(1).entities();
      done(first.get(Escrow.TYPE, "tea").run(new EscrowCommand.Deliver(30, Escrow.node("node-1"))));
      done(first.get(QUOTA, "ada").run(new Add(12)));
      cluster.awaitConverged();
      done(cluster.node(2).entities().get(order, "o").run(new Add(1)));

      await("the retry").until(() -> quotas.size() > 1);
      assertThat(quotas).containsOnly(12);
      assertThat(
              done(first.get(Escrow.TYPE, "tea").get(ReadLevel.majority(), null))
                  .state()
                  .available())
          .isEqualTo(18);
      assertThat(Dispatch.value(cluster.node(1), Dispatch.LOAN, "sale")).isEqualTo(1);
      assertThat(Dispatch.value(cluster.node(1), QUOTA, "uses")).isEqualTo(1);
    }
  }
}
