package dev.converge.escrow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.entity.internal.escrow.HolderCommand.Distribute;
import dev.converge.entity.internal.escrow.HolderCommand.Hold;
import dev.converge.entity.internal.escrow.HolderCommand.Members;
import dev.converge.entity.internal.escrow.HolderCommand.Settle;
import dev.converge.escrow.EscrowCommand.Add;
import dev.converge.escrow.EscrowCommand.Close;
import dev.converge.escrow.EscrowCommand.Deliver;
import dev.converge.escrow.EscrowCommand.Reclaim;
import dev.converge.escrow.EscrowCommand.Reopen;
import dev.converge.escrow.EscrowCommand.Return;
import dev.converge.escrow.EscrowCommand.ReturnSale;
import dev.converge.escrow.EscrowCommand.SetHome;
import dev.converge.escrow.EscrowCommand.Take;
import dev.converge.escrow.EscrowCommand.Transfer;
import dev.converge.escrow.EscrowCommand.WriteOff;
import dev.converge.node.entity.EscrowType;
import dev.converge.pekko.Effect;
import dev.converge.pekko.TypeFixture;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The histories that decide the design of homes, returns, closures and holds. */
class EscrowRulesTest {
  private static final String DONE = "done";
  private static final Distribute ALONE = new Distribute(Set.of(), List.of(), null, 0);

  private final SimulatedNode one = new SimulatedNode("node-1");
  private final SimulatedNode two = new SimulatedNode("node-2");
  private final SimulatedNode three = new SimulatedNode("node-3");
  private final List<SimulatedNode> nodes = List.of(one, two, three);
  private long now;

  /** Returns the code of the refusal, or {@link #DONE}. */
  private String run(SimulatedNode node, EscrowCommand command, String key, String device) {
    Effect<EscrowEvent> effect = node.decide(command, device, key != null);
    now++;
    if (effect instanceof Effect.Persist<EscrowEvent> persist) {
      node.write(key == null ? "at-" + now : key, key != null, persist.events().get(0), now);
    }
    return effect instanceof Effect.Refuse<EscrowEvent> refusal ? refusal.code() : DONE;
  }

  private String run(SimulatedNode node, EscrowCommand command) {
    return run(node, command, null, null);
  }

  private void accept(SimulatedNode node, EscrowCommand... commands) {
    for (EscrowCommand command : commands) {
      assertThat(run(node, command)).as("%s", command).isEqualTo(DONE);
    }
  }

  private void deliver(SimulatedNode node, EscrowCommand command) {
    assertThat(run(node, command, "delivery", null)).isEqualTo(DONE);
  }

  /** Gives all nodes all events, and makes them final. */
  private EscrowState sync() {
    nodes.forEach(node -> one.receive(node, Integer.MAX_VALUE));
    nodes.forEach(node -> node.receive(one, Integer.MAX_VALUE));
    nodes.forEach(node -> node.finalTime = one.clock);
    return one.state();
  }

  @Test
  void theHomeSellsADeliveryAtOnceAlthoughAnotherNodeExecutesItFirst() {
    accept(one, new SetHome(three.holder));
    sync();
    deliver(one, new Add(5));
    deliver(three, new Add(5));
    assertThat(run(one, new Take(1))).isEqualTo(Escrow.HELD_ELSEWHERE);
    accept(three, new Take(5));
    assertThat(sync().shares()).isEmpty();
  }

  @Test
  void aHomeThatIsNotFinalMustWaitBecauseAnotherNodeMayHaveTheDelivery() {
    deliver(one, new Add(5));
    accept(three, new SetHome(three.holder));
    deliver(three, new Add(5));
    assertThat(run(three, new Take(1))).isEqualTo(Escrow.HELD_ELSEWHERE);
    assertThat(sync().shares()).isEqualTo(Map.of(one.holder, 5L));
  }

  @Test
  void aDeliveryThatNamesItsHomeNeedsNoOtherNode() {
    deliver(one, new Deliver(5, three.holder));
    deliver(three, new Deliver(5, three.holder));
    assertThat(run(one, new Take(1))).isEqualTo(Escrow.HELD_ELSEWHERE);
    accept(three, new Take(5));
    assertThat(sync().shares()).isEmpty();
    assertThat(one.state().home()).isEqualTo(three.holder);
  }

  @Test
  void aNewHomeGetsDeliveriesOnlyOnceTheFormerOneHasHandedOver() {
    accept(one, new SetHome(three.holder));
    sync();
    accept(one, new SetHome(one.holder));
    one.finalTime = one.clock; // node 3 is suspended
    deliver(one, new Add(5));
    deliver(three, new Add(5));
    assertThat(run(one, new Take(1))).isEqualTo(Escrow.HELD_ELSEWHERE);
    accept(three, new Take(5));
    assertThat(sync().shares()).isEmpty();

    accept(three, ALONE, ALONE); // the first records its duplicate
    assertThat(three.view().getsAllAdditions()).isFalse();
    one.receive(three, Integer.MAX_VALUE);
    assertThat(one.view().getsAllAdditions()).isFalse();
    sync();
    assertThat(one.view().getsAllAdditions()).isTrue();
  }

  @Test
  void ofConcurrentHomesTheLaterWinsAndGetsAllUnits() {
    accept(one, new Deliver(5, one.holder));
    accept(two, new Deliver(7, two.holder));
    assertThat(sync().home()).isEqualTo(two.holder);
    Distribute all = new Distribute(Set.of(two.holder, three.holder), List.of(), null, 0);
    accept(one, all, all);
    assertThat(sync().shares()).isEqualTo(Map.of(two.holder, 12L));
    assertThat(two.view().getsAllAdditions()).isTrue();
  }

  @Test
  void aHomeMustBeAMemberAndAReclaimEndsARetiredOne() {
    assertThat(run(one, new SetHome("node-3"))).isEqualTo(Escrow.UNKNOWN_HOME);
    assertThat(run(one, new Deliver(1, "node:node3"))).isEqualTo(Escrow.UNKNOWN_HOME);
    accept(one, new SetHome(three.holder));
    one.members = new Members(Set.of(one.holder, two.holder), null);
    assertThat(run(one, new Add(5), "delivery", null)).isEqualTo(Escrow.UNKNOWN_HOME);
    accept(one, new Reclaim(three.holder));
    deliver(one, new Add(5));
    assertThat(one.state().home()).isNull();
    assertThat(one.state().shares()).isEqualTo(Map.of(one.holder, 5L));
  }

  @Test
  void concurrentReturnsCreateNoStock() {
    accept(one, new Add(10), new Take(7));
    sync();
    accept(one, new ReturnSale(2, "order-1"), new Return(5));
    accept(three, new ReturnSale(2, "order-1"), new Return(5));
    assertThat(run(three, new Take(1))).isEqualTo(Escrow.HELD_ELSEWHERE);
    assertThat(sync().shares()).isEqualTo(Map.of(one.holder, 10L));
    assertThat(three.view().duplicates()).isZero();
    accept(one, new Take(7));
    assertThat(run(one, new ReturnSale(2, "order-1"))).isEqualTo(Escrow.ALREADY_RETURNED);
  }

  @Test
  void aDeviceGetsTheUnitsOfItsReturnOnceItIsFinal() {
    accept(one, new Add(3), new Take(3));
    assertThat(run(one, new Return(2), "write", "device:till")).isEqualTo(DONE);
    accept(one, ALONE);
    assertThat(sync().share("device:till")).isZero();
    assertThat(run(one, new Take(1))).isEqualTo(Escrow.HELD_ELSEWHERE);
    accept(one, ALONE);
    assertThat(one.state().shares()).isEqualTo(Map.of("device:till", 2L));
  }

  @Test
  void theStateStopsGrowingWithSalesAndReturns() {
    EscrowState state = EscrowState.EMPTY;
    for (int sale = 1; sale <= Escrow.REMEMBERED_RETURNS + 200; sale++) {
      state = Ledger.after(state, new EscrowEvent.Taken(one.holder, 1), one.name, sale);
      var returned = new EscrowEvent.Returned(one.holder, 1, true, one.holder, "order-" + sale);
      state = Ledger.after(state, returned, one.name, sale);
    }
    assertThat(state.sold()).isZero();
    assertThat(state.bookkeeping().returns())
        .hasSize(Escrow.REMEMBERED_RETURNS)
        .startsWith(Ledger.hashOf("order-201"));
    assertThat(new EscrowStates().encode(state)).hasSizeLessThan(8_500);
  }

  @Test
  void aClosureBeatsALaterReopeningThatHasNotSeenIt() {
    accept(one, new Add(9), new Close());
    sync();
    accept(two, new Close());
    accept(one, new Reopen(), new Take(1));
    assertThat(sync().closed()).isTrue();
    for (EscrowCommand sale :
        List.of(new Take(1), new Transfer(1, "a"), new Hold("h", new Take(1)))) {
      assertThat(run(one, sale)).isEqualTo(Escrow.CLOSED);
    }
    accept(one, new Return(1), new WriteOff(3), new Reopen(), new Transfer(2, "a"), new Take(1));
    assertThat(new EscrowType().state(one.state()))
        .hasToString(
            """
            {"added":9,"sold":1,"writtenOff":3,"transferred":2,"available":3,"oversold":0,\
            "closed":false,"shares":{"node:node-1":3}}\
            """);
  }

  @Test
  void heldUnitsAreNeitherSoldNorGivenAwayAndAreSettledOnce() {
    accept(one, new Add(5), new Hold("a", new Take(3)), new Hold("b", new Take(2)));
    accept(one, new Distribute(Set.of(), List.of(), two.holder, 5));
    assertThat(run(one, new Take(1))).isEqualTo(Escrow.HELD_ELSEWHERE);
    assertThat(sync().shares()).isEqualTo(Map.of(one.holder, 5L));
    accept(two, new Close(), new Settle("a", true), new Reopen());
    assertThat(new EscrowType().event(two.rows.get(4).event().payload()))
        .hasToString(
            "{\"event\":\"taken\",\"holder\":\"node:node-1\",\"amount\":3,\"hold\":\"a\"}");
    accept(three, new Settle("a", true), new Settle("b", false));
    assertThat(sync().sold()).isEqualTo(3);
    assertThat(nodes).allMatch(node -> node.view().duplicates() == 0);
    accept(one, new Take(2));
  }

  @Test
  void aHoldThatReturnsAfterItsSettlementIsOpenAgain() {
    accept(two, new Add(5));
    sync();
    accept(two, new Hold("a", new Take(5)));
    three.receive(two, 1);
    accept(three, new Settle("a", true));
    three.comeBack(one);
    three.recoverNext(++now);
    two.comeBack(three);
    two.recoverNext(++now);
    assertThat(run(two, new Take(1))).isEqualTo(Escrow.HELD_ELSEWHERE);
    accept(two, new Settle("a", true));
    assertThat(two.state().sold()).isEqualTo(5);
  }

  @Test
  void aReclaimLeavesHeldUnitsToTheirSettlement() {
    accept(three, new Add(5), new Hold("a", new Take(3)));
    sync();
    accept(one, new Reclaim(three.holder), new Settle("a", true));
    assertThat(one.state().shares()).isEqualTo(Map.of(one.holder, 2L));
  }

  @Test
  void whileAMemberIsOutdatedOnlyItsEventsAreWritten() {
    one.members = new Members(one.members.holders(), "node-2");
    accept(one, new Add(9), new Take(3), new Return(1));
    assertThat(one.rows.get(2).event().payload())
        .isEqualTo(new EscrowEvent.Returned(one.holder, 1, false));
    assertThat(
            List.of(
                new Deliver(1, one.holder),
                new SetHome(one.holder),
                new ReturnSale(1, "order-1"),
                new WriteOff(1),
                new Transfer(99, "a"),
                new Close(),
                new Hold("a", new Take(1))))
        .allSatisfy(command -> assertThat(run(one, command)).isEqualTo(Escrow.NOT_UPGRADED));
  }

  @Test
  void theEventsAndStatesOfTheSecondVersionStayReadable() {
    Path file = Path.of("src/test/resources/fixtures/escrow-2.json");
    var outcome = TypeFixture.verify(file, Escrow.TYPE);
    assertThat(outcome.migrated()).contains(outcome.refolded());
    assertThat(new EscrowType().state(outcome.refolded()))
        .hasToString(
            """
            {"added":30,"sold":5,"writtenOff":2,"transferred":3,"available":20,"oversold":0,\
            "closed":true,"home":"node:node-2","shares":{"node:node-1":20}}\
            """);
  }

  @Test
  void aSaleEndsOnceAsAReturnAWriteOffOrATransfer() {
    accept(one, new EscrowCommand.Add(6), new Take(5));
    sync();
    accept(
        one,
        new EscrowCommand.WriteOffSale(1, "broken"),
        new EscrowCommand.TransferSale(2, "moved", "other"));
    accept(
        two,
        new EscrowCommand.ReturnSale(1, "broken"),
        new EscrowCommand.TransferSale(2, "moved", "other"));

    assertThat(sync())
        .extracting(
            EscrowState::sold,
            EscrowState::writtenOff,
            EscrowState::transferred,
            EscrowState::available)
        .containsExactly(2L, 1L, 2L, 1L);
    assertThat(run(three, new EscrowCommand.WriteOffSale(1, "moved")))
        .isEqualTo(Escrow.ALREADY_RETURNED);
    assertThat(run(three, new EscrowCommand.WriteOffSale(3, "more"))).isEqualTo(Escrow.NOT_SOLD);
    assertThatThrownBy(() -> run(one, new EscrowCommand.Transfer(1, two.holder)))
        .hasMessageContaining("the id of another escrow");
  }
}
