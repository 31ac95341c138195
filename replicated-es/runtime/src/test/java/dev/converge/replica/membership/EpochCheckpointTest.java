package dev.converge.replica.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Admission;
import dev.converge.engine.internal.membership.Ballot;
import dev.converge.engine.internal.membership.Change;
import dev.converge.engine.internal.membership.Decision;
import dev.converge.engine.internal.membership.EpochChange;
import dev.converge.engine.internal.membership.EpochHistory;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.engine.internal.membership.MembershipEffect;
import dev.converge.engine.internal.membership.MembershipInput;
import dev.converge.engine.internal.membership.MembershipMessage;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.engine.internal.membership.Roster;
import dev.converge.engine.internal.membership.RosterState;
import dev.converge.replica.membership.codec.JoinCodec;
import dev.converge.replica.membership.codec.MembershipCodec;
import dev.converge.replica.membership.codec.Message;
import dev.converge.replica.membership.finality.MembershipRecords;
import dev.converge.replica.membership.frontier.LogSummary;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.membership.state.ReplicasSettings;
import dev.converge.replica.membership.suspension.Handover;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The size and the formats of the membership state, and nodes that are behind its checkpoint. */
class EpochCheckpointTest extends SimScript {
  private static final HexFormat HEX = HexFormat.of();

  private final Map<String, Membership> nodes = new TreeMap<>();
  private VersionVector held = VersionVector.empty();

  private static ReplicaId id(int node, int day) {
    return new ReplicaId("node-" + node, (1_800_000_000_000L + day) << 20);
  }

  private void step(String at, MembershipInput input) {
    var step = nodes.get(at).keeping(ReplicasSettings.DEFAULT.keptDecisions()).step(input);
    nodes.put(at, step.state());
    for (MembershipEffect effect : step.effects()) {
      if (effect instanceof MembershipEffect.Send send) {
        step(
            send.to().name(),
            new MembershipInput.Came(step.state().durable().self(), send.message()));
      }
    }
  }

  private void decide(ReplicaId proposer, Change change) {
    for (ReplicaId writer : nodes.get(proposer.name()).roster().active().members()) {
      held = held.with(writer, held.get(writer) + 1_000_000);
    }
    List.copyOf(nodes.keySet()).forEach(node -> step(node, new MembershipInput.Stored(held)));
    step(proposer.name(), new MembershipInput.Propose(change));
  }

  @ParameterizedTest
  @Tag("integration")
  @ValueSource(ints = {3, 5})
  void tenYearsOfRestartsAndOutagesLeaveLessThan20Kb(int size) {
    List<ReplicaId> ids = new ArrayList<>();
    for (int node = 0; node < size; node++) {
      ids.add(id(node, 0));
    }
    ids.forEach(it -> nodes.put(it.name(), Membership.first(it, ReplicaSet.first(ids))));
    for (int stop = 1; stop <= 1_560 + 120; stop++) {
      ReplicaId absent = ids.get(stop % size);
      ReplicaId sponsor = ids.get((stop + 1) % size);
      decide(sponsor, Change.suspend(List.of(absent)));
      if (stop % 14 == 0) {
        ReplicaId next = id(stop % size, stop);
        ids.set(stop % size, next);
        nodes.put(next.name(), nodes.get(next.name()).resumingAs(next, held));
        decide(sponsor, Change.replace(absent, next, sponsor));
      } else {
        decide(sponsor, Change.reopen(absent, sponsor));
      }
    }

    Membership.Durable last = nodes.get("node-0").durable();
    byte[] bytes = MembershipCodec.durable(last);
    System.out.printf(
        "membership state of %s nodes after ten years: %s bytes%n", size, bytes.length);
    assertThat(bytes.length).isLessThan(20_000);
    assertThat(MembershipCodec.durable(bytes)).isEqualTo(last);
    Roster roster = Membership.of(last).roster();
    assertThat(roster.set().epoch()).isEqualTo(2 * 1_680);
    assertThat(roster.base()).isEqualTo(held);
    assertThat(roster.cutOffs())
        .hasSize(120)
        .allSatisfy((log, end) -> assertThat(end).isEqualTo(held.get(log)));
  }

  @Test
  @Tag("integration")
  void changesDoNotGrowAndANodeThatMissedAllOfThemReturns() {
    form(
        new SimWorld(1, SimFault.NONE),
        5,
        node -> {
          node.suspendAfter(Duration.ofSeconds(1));
          node.keptDecisions = 4;
        });
    SimRun.converge(world, faults);
    world.books().compacts = true;
    stop("n5");
    for (int outage = 0; outage < 12; outage++) {
      String name = "n" + (1 + outage % 4);
      load();
      isolate(name, "n5");
      write(name);
      world.heal();
      await("return " + outage, () -> isBack(name));
    }
    SimRun.converge(world, faults);

    SimDisk disk = world.node("n5").disk();
    assertThat(world.books().reopenings).isOne();
    assertThat(world.books().returnsInPlace).isEqualTo(12);
    assertThat(MembershipCodec.durable(disk.states.get(Epochs.STATE)).history().decisions())
        .hasSize(4);
    assertThat(LogSummary.decode(disk.states.get(MembershipRecords.MARKS)).joins())
        .hasSize(12)
        .allSatisfy(
            record -> assertThat(record.change().base().entries()).hasSizeLessThanOrEqualTo(5));
  }

  @Test
  void aRestoreIsRememberedBeyondTheCheckpoint() {
    VersionVector backup = VersionVector.empty().with(id(1, 0), 5);
    Membership restored =
        Membership.restored(id(1, 9), List.of(Membership.ROLLED_BACK), backup).keeping(0);

    Membership read =
        Membership.of(MembershipCodec.durable(MembershipCodec.durable(restored.durable())));

    assertThat(read.isRolledBack()).isTrue();
    assertThat(read.isGivenUp(backup)).isFalse();
    assertThat(read.isGivenUp(backup.with(id(1, 0), 6))).isTrue();
    assertThat(read.retirementOf(id(1, 0)).cutOff(id(1, 0))).isEqualTo(5);
  }

  private static <T> void check(
      T value, Function<T, byte[]> encode, Function<byte[], T> decode, String hex) {
    assertThat(HEX.formatHex(encode.apply(value))).isEqualTo(hex);
    assertThat(decode.apply(HEX.parseHex(hex))).isEqualTo(value);
  }

  private static void check(MembershipMessage message, String hex) {
    check(
        new Message.EpochMessage(new ReplicaId("a", 1), message),
        Message::encode,
        Message::decode,
        "9f0104616101" + hex + "ff");
  }

  @Test
  void storedValuesAndMessagesKeepTheirFormats() {
    ReplicaId a = new ReplicaId("a", 1);
    ReplicaId b = new ReplicaId("b", 1);
    VersionVector none = VersionVector.empty();
    EpochChange admission = new EpochChange(2, new Admission(b, a), new TreeSet<>(), none);
    String admissionHex = "02f56162016161010000";
    Decision recall = Decision.of(9, Change.recall(b), none);
    String recallHex = "09f400000001616201";
    RosterState checkpoint =
        new RosterState(
            8,
            new TreeMap<>(Map.of(b, new RosterState.Log(1, false, true, 7L, 0))),
            new TreeMap<>(Map.of(b, new RosterState.Seat(admission, 3L, 2, true, 6))),
            none);
    EpochHistory history = new EpochHistory(checkpoint, List.of(recall));
    String historyHex =
        "f5080161620101f4f5f5070001616201f5" + admissionHex + "f50302f5060001" + recallHex;
    MembershipMessage.Vote vote = new MembershipMessage.Vote(Ballot.NONE, recall);

    check(
        new Membership.Durable(
            a, ReplicaSet.first(List.of(a)), history, none, Ballot.NONE, vote, new TreeSet<>()),
        MembershipCodec::durable,
        MembershipCodec::durable,
        "9f0261610101616101" + historyHex + "0000f4f500f4" + recallHex + "00ff");
    check(
        new MembershipMessage.Prepared(8, Ballot.NONE, none, vote), "080800f400f500f4" + recallHex);
    check(new MembershipMessage.Accept(8, Ballot.NONE, recall), "090800f4" + recallHex);
    check(new MembershipMessage.Decided(history), "0a" + historyHex);
    check(
        new JoinCodec.Request(history, Map.of()),
        JoinCodec.Request::encode,
        JoinCodec.Request::decode,
        "9f02" + historyHex + "00ff");
    check(
        new Handover(b, Handover.Way.COPY, b, 9),
        Handover::encode,
        Handover::decode,
        "9f02616201f561620109ff");
  }
}
