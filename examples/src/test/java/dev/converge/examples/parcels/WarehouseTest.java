package dev.converge.examples.parcels;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.examples.NodesInJvm;
import dev.converge.examples.Run;
import dev.converge.node.ConvergeNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.Kill;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.pattern.Patterns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs nodes in this JVM, with a persistent actor that uses the first node's journal. */
@Tag("integration")
class WarehouseTest {
  @Test
  void theActorGoesOnWhereItWasWhenItsNodeStartsAgain() {
    Run run = Run.of(new Warehouse());

    assertThat(run.lines())
        .containsSubsequence("   Parcels for [ada, bob]", "   Parcels for [ada, bob, eve]");
    assertThat(run.exit()).isZero();
  }

  @Test
  void anActorThatIsKilledAgainAndAgainNeitherMissesNorDoublesACart() throws Exception {
    try (NodesInJvm nodes = NodesInJvm.start(1, List.of())) {
      ConvergeNode node = nodes.nodes().get(0);
      List<String> carts = new ArrayList<>();
      for (int life = 0; life < 12; life++) {
        ActorRef<Packer.Command> packer = Warehouse.start(node, "life-" + life);
        for (int i = 0; i < 3; i++) {
          carts.add("cart-" + life + "-" + i);
          Warehouse.checkOut(nodes.clients().get(0), carts.get(carts.size() - 1));
        }
        if (life % 2 == 0) { // ensure that every second instance makes progress
          Warehouse.await(node, packer, carts.size());
        }
        // Wait for the termination, because two instances must not write to one persistence id.
        Patterns.gracefulStop(Adapter.toClassic(packer), Duration.ofSeconds(30), Kill.getInstance())
            .toCompletableFuture()
            .join();
      }

      ActorRef<Packer.Command> last = Warehouse.start(node, "last");
      assertThat(Warehouse.await(node, last, carts.size())).isEqualTo(carts);
    }
  }
}
