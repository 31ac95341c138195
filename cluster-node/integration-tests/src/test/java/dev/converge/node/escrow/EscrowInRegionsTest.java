package dev.converge.node.escrow;

import static dev.converge.node.testing.Waits.await;
import static dev.converge.node.testing.Waits.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.escrow.Escrow;
import dev.converge.escrow.EscrowCommand;
import dev.converge.escrow.EscrowState;
import dev.converge.node.ConvergeNode;
import dev.converge.node.linearizable.Pharmacy;
import dev.converge.node.region.TestRegion;
import dev.converge.node.testing.Waits;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.batch.Batch;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class EscrowInRegionsTest {
  private static final RunOptions PATIENT = RunOptions.DEFAULT.withLimit(Waits.LIMIT);

  private static EscrowState run(ConvergeNode worker, String id, EscrowCommand command) {
    return done(worker.entities().get(Escrow.TYPE, id).run(command, PATIENT)).state();
  }

  @Test
  void aRegionIsOneHolderWhicheverWorkerHostsThePartition(@TempDir Path directory)
      throws Exception {
    try (TestRegion eu = new TestRegion(directory, "eu", 2);
        TestRegion us = new TestRegion(directory, "us", 2)) {
      eu.building(node -> node.host(Pharmacy.SCRIPT).host(Pharmacy.ORDER));
      us.building(node -> node.host(Pharmacy.SCRIPT).host(Pharmacy.ORDER));
      TestRegion.connect(eu, us);
      TestRegion.found(eu, us);
      eu.start(2).awaitBalanced();
      String id = eu.idAt(2, "tea");
      run(eu.node(1), id, new EscrowCommand.Add(20));
      await("the shares")
          .until(
              () -> done(us.node(1).entities().get(Escrow.TYPE, id).get()).state().shares(),
              Map.of("node:eu", 10L, "node:us", 10L)::equals);

      Batch batch = new Batch();
      var take = batch.add(Escrow.TYPE, id, new EscrowCommand.Take(14));
      assertThat(done(eu.node(1).entities().run(batch, PATIENT)).of(take).state().sold())
          .isEqualTo(14);

      sellsTheOnlyFill(eu, us, eu.idAt(2, "shop"));
      eu.stop(2);
      await("a take at the other region")
          .ignoreExceptions()
          .until(() -> run(us.node(1), id, new EscrowCommand.Take(6)).available() == 0);
      assertThatThrownBy(() -> run(eu.node(1), id, new EscrowCommand.Take(1)))
          .hasMessageContaining(Escrow.SOLD_OUT);

      run(eu.node(1), id, new EscrowCommand.ReturnSale(2, "order-1"));
      run(eu.node(1), id, new EscrowCommand.Deliver(3, Escrow.node("us")));
      await("the units at the home")
          .until(
              () -> done(us.node(1).entities().get(Escrow.TYPE, id).get()).state().shares(),
              Map.of("node:us", 5L)::equals);
      assertThat(run(eu.node(1), id, new EscrowCommand.WriteOff(5)).available()).isZero();
    }
  }

  /** Another worker hosts the shop's partition. */
  private static void sellsTheOnlyFill(TestRegion eu, TestRegion us, String shop) {
    done(Pharmacy.open(eu.node(1), shop, 1, 8));
    done(eu.node(1).entities().run(Pharmacy.sale(shop, "o1", 6), PATIENT));
    assertThatThrownBy(() -> done(us.node(1).entities().run(Pharmacy.sale(shop, "o2", 1), PATIENT)))
        .hasMessageContaining("no fill is left");
    await("the order")
        .until(
            () -> Pharmacy.read(us.node(1), Pharmacy.ORDER, shop + "/o1").packs(),
            List.of(6)::equals);
  }
}
