package dev.converge.escrow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.entity.internal.escrow.HolderCommand.Distribute;
import dev.converge.entity.internal.escrow.HolderCommand.OnDevice;
import dev.converge.pekko.Effect;
import dev.converge.pekko.TypeFixture;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class EscrowSimulationTest {
  private static Map<String, Integer> run(int histories, boolean hidesKeys, boolean reclaims) {
    Map<String, Integer> counts = new TreeMap<>();
    for (long seed = 0; seed < histories; seed++) {
      EscrowSimulation simulation = new EscrowSimulation(seed, hidesKeys, reclaims);
      try {
        simulation.run(600);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
      simulation.counts.forEach((what, count) -> counts.merge(what, count, Integer::sum));
    }
    return counts;
  }

  @Test
  void nothingIsOversoldAndAllCanBeSoldAtOneNode() {
    run(30, false, false);
  }

  @Test
  @Tag("integration")
  void theSameHoldsInManyHistories() {
    int histories = Integer.getInteger("converge.histories", 500);
    assertThat(run(histories, false, false))
        .containsKeys(
            "1 suspended",
            "2 suspended",
            "return with a tail",
            "retry at a node without the original",
            "offline sale",
            "Release",
            "Deliver",
            "Transfer",
            "WriteOff",
            "Close",
            "Hold",
            "Settle",
            "handover",
            "certain delivery with a key",
            "return without effect",
            "compaction")
        .allSatisfy((what, count) -> assertThat(count).as(what).isGreaterThan(histories / 10));
  }

  @Test
  void salesFromAReclaimedShareAreRecordedAndShownAsOversold() {
    assertThat(run(30, false, true)).containsKeys("Reclaim", "oversold");
  }

  @Test
  void stockThatIsSpentBeforeItIsFinalWouldBeOversold() {
    assertThatThrownBy(() -> run(500, true, false)).hasMessageContaining("are sold of");
  }

  @Test
  void aQueuedSaleCountsEvenIfTheConfirmedShareNoLongerCoversIt() {
    EscrowState five =
        Ledger.after(EscrowState.EMPTY, new EscrowEvent.Acquired("device:a", 5, "node:n"), "n", 1);
    EscrowCommand eight = new EscrowCommand.Take(8);
    assertThat(SimulatedNode.ENTITY.onCommand(five, new OnDevice("device:a", true, eight)))
        .isInstanceOf(Effect.Refuse.class);
    assertThat(SimulatedNode.ENTITY.onCommand(five, new OnDevice("device:a", false, eight)))
        .isEqualTo(Effect.persist(new EscrowEvent.Taken("device:a", 8)));
  }

  /** Random histories rarely get here: each of two nodes once sees its execution discarded. */
  @Test
  void unitsThatADuplicateGivesBackAreNotSpentBeforeThatIsFinal() {
    SimulatedNode majority = new SimulatedNode("node-1");
    SimulatedNode first = new SimulatedNode("node-4");
    SimulatedNode second = new SimulatedNode("node-5");
    for (SimulatedNode node : List.of(first, second)) {
      node.write("delivery-" + node.name, false, new EscrowEvent.Added(node.holder, 5, false), 1);
      majority.receive(node, 1);
    }
    first.write("order", true, new EscrowEvent.Taken(first.holder, 5), 2);
    second.write("order", true, new EscrowEvent.Taken(second.holder, 5), 3);
    second.receive(first, 2);
    assertThat(second.state().share(second.holder)).isEqualTo(5);
    assertThat(second.view().canSell(1)).isFalse();

    EscrowEvent noted = second.view().decide(new Distribute(Set.of(), List.of(), null, 0));
    second.write("noted", false, noted, 4);
    assertThat(second.view().canSell(1)).isFalse();

    second.comeBack(majority);
    second.recoverNext(5);
    assertThat(second.state().share(second.holder)).isZero();
  }

  @Test
  void storedEscrowsStayReadable() {
    Path file = Path.of("src/test/resources/fixtures/escrow-1.json");
    assertThat(TypeFixture.verify(file, Escrow.TYPE).refolded())
        .extracting(EscrowState::added, EscrowState::sold)
        .containsExactly(180L, 179L);
  }
}
