package dev.converge.replica.membership.loss;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Admission;
import dev.converge.engine.internal.membership.Ballot;
import dev.converge.engine.internal.membership.Decision;
import dev.converge.engine.internal.membership.EpochChange;
import dev.converge.engine.internal.membership.EpochHistory;
import dev.converge.engine.internal.membership.JoinRecord;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.engine.internal.membership.MembershipMessage;
import dev.converge.engine.internal.membership.MembershipMessage.Vote;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.membership.codec.JoinCodec;
import dev.converge.replica.membership.codec.JoinCodec.Response;
import dev.converge.replica.membership.codec.MembershipCodec;
import dev.converge.replica.membership.codec.Message;
import dev.converge.replica.membership.codec.NodeDescription;
import dev.converge.replica.membership.codec.VersionedReader;
import dev.converge.replica.membership.codec.VersionedWriter;
import dev.converge.replica.membership.frontier.LogSummary;
import dev.converge.replica.membership.state.Bootstrap;
import dev.converge.replica.membership.state.MajorityReads;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * What is stored and sent about the set of replicas comes back as it was, and nothing else does.
 */
class FormsTest {
  private static final ReplicaId A = new ReplicaId("a", 7);
  private static final ReplicaId B = ReplicaId.of("b");
  private static final ReplicaId C = new ReplicaId("c", Long.MAX_VALUE);
  private static final VersionVector HELD = VersionVector.of(Map.of(A, 3L, B, Long.MAX_VALUE));
  private static final EpochChange CHANGE =
      new EpochChange(1, new Admission(C, A), new TreeSet<>(List.of(B)), HELD);
  private static final Ballot BALLOT = new Ballot(4, B);
  private static final Membership.Durable DURABLE =
      new Membership.Durable(
          A,
          ReplicaSet.first(List.of(A, B)),
          EpochHistory.of(List.of(CHANGE)),
          HELD,
          BALLOT,
          new Vote(BALLOT, Decision.of(new EpochChange(2, null, new TreeSet<>(), HELD))),
          new TreeSet<>(List.of(B)));
  private static final JoinRecord RECORD = new JoinRecord(CHANGE, new HybridTimestamp(12, 5), HELD);
  private static final NodeDescription GREETING =
      new NodeDescription(
          NodeDescription.State.FORMED,
          new TreeSet<>(List.of(A, B)),
          new TreeSet<>(List.of("a", "b")),
          Map.of("a", "host:1"));

  @Test
  void whatIsStoredComesBack() {
    assertThat(MembershipCodec.durable(MembershipCodec.durable(DURABLE))).isEqualTo(DURABLE);
    Membership.Durable first = Membership.first(A, ReplicaSet.first(List.of(A))).durable();
    assertThat(MembershipCodec.durable(MembershipCodec.durable(first))).isEqualTo(first);
    assertThat(MembershipCodec.joinRecord(MembershipCodec.joinRecord(RECORD))).isEqualTo(RECORD);
    Bootstrap.Durable pledged = new Bootstrap.Durable(A, null, false);
    assertThat(Bootstrap.Durable.decode(pledged.encode())).isEqualTo(pledged);
    assertThat(LostEventRecovery.readOver(LostEventRecovery.over(-1))).isEqualTo(-1);
  }

  private static VersionedWriter plainChange(VersionedWriter out) {
    return out.number(1).flag(true).replica(C).replica(A).replicas(List.of(B)).vector(HELD);
  }

  private static VersionedWriter ballot(VersionedWriter out) {
    return out.number(4).flag(true).replica(B);
  }

  private static MembershipMessage received(Consumer<VersionedWriter> message) {
    byte[] bytes = VersionedWriter.write(1, out -> message.accept(out.number(4).replica(C)));
    return ((Message.EpochMessage) Message.decode(bytes)).message();
  }

  @Test
  void thePlainLayoutIsReadButNotWritten() {
    Vote vote = new Vote(BALLOT, Decision.of(CHANGE));
    EpochHistory history = EpochHistory.of(List.of(CHANGE));
    byte[] stored =
        VersionedWriter.write(
            1,
            out -> {
              plainChange(out.replica(A).replicas(List.of(A, B)).number(1)).vector(HELD);
              ballot(out).flag(false).replicas(List.of());
            });
    Membership.Durable durable =
        new Membership.Durable(A, DURABLE.first(), history, HELD, BALLOT, null, new TreeSet<>());
    assertThat(MembershipCodec.durable(stored)).isEqualTo(durable);
    assertThat(VersionedReader.hasVersion(MembershipCodec.durable(durable), 2)).isTrue();

    assertThat(
            received(out ->
                plainChange(ballot(ballot(out.number(2).number(1)).vector(HELD).flag(true)))))
        .isEqualTo(new MembershipMessage.Prepared(1, BALLOT, HELD, vote));
    assertThat(received(out -> plainChange(ballot(out.number(3).number(1)))))
        .isEqualTo(new MembershipMessage.Accept(1, BALLOT, vote.decision()));
    assertThat(received(out -> plainChange(out.number(6).number(1))))
        .isEqualTo(new MembershipMessage.Decided(history));
    byte[] request = VersionedWriter.write(1, out -> plainChange(out.number(1)).number(0));
    assertThat(JoinCodec.Request.decode(request))
        .isEqualTo(new JoinCodec.Request(history, Map.of()));
  }

  @Test
  void blockedEntitiesKeepTheirBytes() {
    List<BlockedEntity> blocked =
        List.of(new BlockedEntity("t|x", 5, "c", Map.of(new Dot(A, 1), new Dot(A, 2))));
    String stored = "9f010163747c78056163016161070161610702ff";
    assertThat(HexFormat.of().formatHex(BlockedEntity.encode(blocked))).isEqualTo(stored);
    assertThat(BlockedEntity.decode(HexFormat.of().parseHex(stored))).isEqualTo(blocked);
  }

  @Test
  void theChoiceOfASuccessorKeepsItsBytes() {
    byte[] stored = HexFormat.of().parseHex("9f01616107f5ff");
    assertThat(new Succession.Choice(A, true).encode()).isEqualTo(stored);
    assertThat(Succession.Choice.decode(stored)).isEqualTo(new Succession.Choice(A, true));
  }

  @Test
  void everyMessageComesBack() {
    List<MembershipMessage> changes =
        List.of(
            new MembershipMessage.Prepare(0, BALLOT, new TreeSet<>(List.of(A))),
            new MembershipMessage.Prepared(1, BALLOT, HELD, null),
            new MembershipMessage.Prepared(1, BALLOT, HELD, new Vote(BALLOT, Decision.of(CHANGE))),
            new MembershipMessage.Accept(2, BALLOT, Decision.of(CHANGE)),
            new MembershipMessage.Accepted(3, BALLOT),
            new MembershipMessage.Overtaken(4, BALLOT),
            new MembershipMessage.Decided(List.of(CHANGE)),
            new MembershipMessage.InEpoch(5));
    for (MembershipMessage change : changes) {
      comesBack(new Message.EpochMessage(C, change));
    }
    comesBack(new Message.Hello(GREETING, true));
    comesBack(new Message.PledgeRequest(new TreeSet<>(List.of(A, B))));
    comesBack(new Message.Pledge(A));
    assertThat(NodeDescription.decode(GREETING.encode())).isEqualTo(GREETING);
  }

  private static void comesBack(Message message) {
    assertThat(Message.decode(Message.encode(message))).isEqualTo(message);
  }

  @Test
  void whatIsSaidAboutJoiningComesBack() {
    JoinCodec.Request ask =
        new JoinCodec.Request(EpochHistory.of(List.of(CHANGE)), Map.of("a", "host:1"));
    assertThat(JoinCodec.Request.decode(ask.encode())).isEqualTo(ask);
    Response wait = new Response.Wait("later", HELD, VersionVector.empty());
    assertThat(Response.decode(Response.encode(wait))).isEqualTo(wait);
    assertThat(Response.decode(Response.encode(new Response.TooLate())))
        .isEqualTo(new Response.TooLate());
    Response admitted =
        Response.decode(Response.encode(new Response.Admitted(RECORD, new byte[] {1, 2})));
    assertThat(admitted)
        .isInstanceOfSatisfying(
            Response.Admitted.class,
            in -> {
              assertThat(in.record()).isEqualTo(RECORD);
              assertThat(in.membership()).containsExactly(1, 2);
            });
    List<LogRow> rows =
        JoinCodec.readRows(
            JoinCodec.rows(
                List.of(
                    new LogRow(A, 1, HELD, new LogEntry.Event("t|x", new byte[] {9}), 4),
                    new LogRow(A, 2, HELD, new LogEntry.Join(new byte[] {8}), 5),
                    new LogRow(B, 1, HELD, new LogEntry.Floor(HELD), 6))));
    assertThat(rows).extracting(LogRow::position).containsOnly(0L);
    assertThat(rows.get(2).entry()).isEqualTo(new LogEntry.Floor(HELD));
    assertThat(((LogEntry.Event) rows.get(0).entry()).key()).isEqualTo("t|x");
  }

  @Test
  void marksKeepJoinsAndTheNewestFloors() {
    LogSummary summary = new LogSummary();
    LogEntry join = new LogEntry.Join(MembershipCodec.joinRecord(RECORD));
    assertThat(summary.take(new LogRow(A, 1, VersionVector.empty(), join, 4))).isEqualTo(RECORD);
    assertThat(summary.take(new LogRow(A, 1, VersionVector.empty(), join, 4))).isNull();
    summary.take(new LogRow(B, 1, VersionVector.empty(), new LogEntry.Floor(HELD), 9));

    LogSummary read = LogSummary.decode(summary.encode());

    assertThat(read.position()).isEqualTo(9);
    assertThat(read.recordOf(C)).isEqualTo(RECORD);
    assertThat(read.floorOf(B)).isEqualTo(HELD);
    assertThat(read.floorOf(C)).as("as the sponsor's").isEqualTo(VersionVector.empty());
    read.take(new LogRow(A, 2, VersionVector.empty(), new LogEntry.Floor(HELD.with(A, 1_000)), 10));
    assertThat(read.floorOf(C)).as("but no more than it began with").isEqualTo(RECORD.holds());
  }

  @Test
  void aNewerFormIsNamedAsOne() {
    byte[] newer = VersionedWriter.write(2, out -> out.replica(A));

    assertThatThrownBy(() -> Message.decode(newer))
        .isInstanceOf(WireException.class)
        .hasMessageContaining("reads version 1; upgrade this node");
  }

  @Test
  void whatContradictsItselfIsRefused() {
    byte[] twice =
        VersionedWriter.write(
            1, out -> out.number(2).list(List.of(A, A), VersionedWriter::replica));
    assertThatThrownBy(() -> Message.decode(twice)).hasMessageContaining("twice");
    byte[] huge = VersionedWriter.write(1, out -> out.number(2).number(Integer.MAX_VALUE));
    assertThatThrownBy(() -> Message.decode(huge)).hasMessageContaining("invalid list size");
    byte[] negative =
        VersionedWriter.write(
            1, out -> out.bytes(new byte[0]).bytes(new byte[0]).number(1).replica(A).number(-1));
    assertThatThrownBy(() -> JoinCodec.readPage(negative)).isInstanceOf(WireException.class);
    byte[] name = VersionedWriter.write(1, out -> out.number(3).text("no name!").number(1));
    assertThatThrownBy(() -> Message.decode(name)).isInstanceOf(WireException.class);
  }

  /** Flipped bits, cuts and noise: a value, or a {@link WireException}, and nothing else. */
  @Test
  void damagedBytesDoNoHarm() {
    List<byte[]> samples =
        List.of(
            MembershipCodec.durable(DURABLE),
            MembershipCodec.joinRecord(RECORD),
            GREETING.encode(),
            Message.encode(
                new Message.EpochMessage(
                    C, new MembershipMessage.Accept(2, BALLOT, Decision.of(CHANGE)))),
            Message.encode(new Message.Hello(GREETING, false)),
            Response.encode(new Response.Admitted(RECORD, new byte[] {1})),
            new JoinCodec.Request(EpochHistory.of(List.of(CHANGE)), Map.of("a", "h:1")).encode(),
            MajorityReads.encode(A, HELD));
    List<Consumer<byte[]>> readers =
        List.of(
            MembershipCodec::durable,
            MembershipCodec::joinRecord,
            NodeDescription::decode,
            Message::decode,
            Message::decode,
            Response::decode,
            JoinCodec.Request::decode,
            JoinCodec::readPage);
    long seed = Long.getLong("converge.seed", 1);
    Random random = new Random(seed);
    for (int i = 0; i < 40_000; i++) {
      int which = random.nextInt(samples.size());
      byte[] bytes = damage(samples.get(which), random);
      try {
        readers.get(which).accept(bytes);
      } catch (WireException e) {
        assertThat(e).hasMessageMatching("(?s).+");
      } catch (RuntimeException | Error e) {
        throw new AssertionError(
            "with -Dconverge.seed=" + seed + ", input " + i + " of kind " + which, e);
      }
    }
  }

  private static byte[] damage(byte[] sample, Random random) {
    byte[] bytes = sample.clone();
    if (random.nextInt(4) == 0) {
      bytes = Arrays.copyOf(bytes, random.nextInt(bytes.length + 4));
    }
    for (int i = random.nextInt(4); i >= 0 && bytes.length > 0; i--) {
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
    }
    return bytes;
  }
}
