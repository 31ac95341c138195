package dev.converge.replica.membership.codec;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.Admission;
import dev.converge.engine.internal.membership.Ballot;
import dev.converge.engine.internal.membership.EpochChange;
import dev.converge.engine.internal.membership.JoinRecord;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.engine.internal.membership.MembershipMessage;
import dev.converge.engine.internal.membership.MembershipMessage.Accept;
import dev.converge.engine.internal.membership.MembershipMessage.Accepted;
import dev.converge.engine.internal.membership.MembershipMessage.Decided;
import dev.converge.engine.internal.membership.MembershipMessage.InEpoch;
import dev.converge.engine.internal.membership.MembershipMessage.Overtaken;
import dev.converge.engine.internal.membership.MembershipMessage.Prepare;
import dev.converge.engine.internal.membership.MembershipMessage.Prepared;
import dev.converge.engine.internal.membership.MembershipMessage.Vote;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.entity.internal.types.WireException;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of what {@link Membership} stores and sends, and of join records. The readers also
 * accept the {@linkplain HistoryCodec plain layout}.
 */
public final class MembershipCodec {
  private static final int FORMAT_VERSION = 1;

  /** The version of join records that reopen a log. */
  private static final int REOPENING = 2;

  /** The version of states and join requests that can have a checkpoint, a release or a recall. */
  static final int WITH_HISTORY = 2;

  private MembershipCodec() {}

  // What is stored

  public static byte[] durable(Membership.Durable durable) {
    return VersionedWriter.write(
        WITH_HISTORY,
        out -> {
          out.replica(durable.self()).replicas(durable.first().members());
          HistoryCodec.write(out, durable.history());
          out.vector(durable.held());
          writeBallot(out, durable.promised());
          out.maybe(durable.vote(), MembershipCodec::writeVote).replicas(durable.fenced());
        });
  }

  public static Membership.Durable durable(byte[] bytes) {
    boolean isPlain = !VersionedReader.hasVersion(bytes, WITH_HISTORY);
    return VersionedReader.read(
        "the replica set state",
        isPlain ? FORMAT_VERSION : WITH_HISTORY,
        bytes,
        in -> {
          ReplicaId self = in.replica();
          ReplicaSet first = ReplicaSet.first(in.replicas());
          return new Membership.Durable(
              self,
              first,
              HistoryCodec.read(in, isPlain),
              in.vector(),
              readBallot(in),
              in.maybe(i -> readVote(i, isPlain)),
              in.replicas());
        });
  }

  public static byte[] joinRecord(JoinRecord record) {
    return VersionedWriter.write(FORMAT_VERSION, out -> writeJoin(out, record));
  }

  public static byte[] reopeningRecord(JoinRecord record) {
    return VersionedWriter.write(REOPENING, out -> writeJoin(out, record));
  }

  /** Returns whether a join record reopens the log of a member. */
  public static boolean isReopening(byte[] bytes) {
    return VersionedReader.hasVersion(bytes, REOPENING);
  }

  /** Reads either kind of join record. */
  public static JoinRecord joinRecord(byte[] bytes) {
    int version = isReopening(bytes) ? REOPENING : FORMAT_VERSION;
    return VersionedReader.read("a join record", version, bytes, MembershipCodec::readJoin);
  }

  public static void writeJoin(VersionedWriter out, JoinRecord record) {
    writeChange(out, record.change());
    out.time(record.time()).vector(record.holds());
  }

  public static JoinRecord readJoin(VersionedReader in) {
    return new JoinRecord(readChange(in), in.time(), in.vector());
  }

  static void writeChange(VersionedWriter out, EpochChange change) {
    out.number(change.epoch())
        .maybe(change.admission(), (o, a) -> o.replica(a.joiner()).replica(a.sponsor()))
        .replicas(change.retired())
        .vector(change.base());
  }

  static EpochChange readChange(VersionedReader in) {
    return new EpochChange(
        in.number(),
        in.maybe(i -> new Admission(i.replica(), i.replica())),
        in.replicas(),
        in.vector());
  }

  private static void writeBallot(VersionedWriter out, Ballot ballot) {
    out.number(ballot.round()).maybe(ballot.coordinator(), VersionedWriter::replica);
  }

  private static Ballot readBallot(VersionedReader in) {
    long round = in.number();
    @Nullable ReplicaId coordinator = in.maybe(VersionedReader::replica);
    if (round < 0 || (round == 0) != (coordinator == null)) {
      throw new WireException("invalid ballot: round " + round + " of " + coordinator, null);
    }
    return new Ballot(round, coordinator);
  }

  private static void writeVote(VersionedWriter out, Vote vote) {
    writeBallot(out, vote.ballot());
    HistoryCodec.writeDecision(out, vote.decision());
  }

  private static Vote readVote(VersionedReader in, boolean isPlain) {
    return new Vote(readBallot(in), HistoryCodec.readDecision(in, isPlain));
  }

  // What is sent

  static void writeMessage(VersionedWriter out, MembershipMessage message) {
    switch (message) {
      case Prepare m -> {
        writeBallot(out.number(1).number(m.epoch()), m.ballot());
        out.replicas(m.retired());
      }
      case Prepared m -> {
        writeBallot(out.number(8).number(m.epoch()), m.ballot());
        out.vector(m.held()).maybe(m.vote(), MembershipCodec::writeVote);
      }
      case Accept m -> {
        writeBallot(out.number(9).number(m.epoch()), m.ballot());
        HistoryCodec.writeDecision(out, m.decision());
      }
      case Accepted m -> writeBallot(out.number(4).number(m.epoch()), m.ballot());
      case Overtaken m -> writeBallot(out.number(5).number(m.epoch()), m.promised());
      case Decided m -> HistoryCodec.write(out.number(10), m.history());
      case InEpoch m -> out.number(7).number(m.epoch());
    }
  }

  static MembershipMessage readMessage(VersionedReader in) {
    int kind = Math.toIntExact(in.number());
    return switch (kind) {
      case 1 -> new Prepare(in.number(), readBallot(in), in.replicas());
      case 2, 8 ->
          new Prepared(
              in.number(), readBallot(in), in.vector(), in.maybe(i -> readVote(i, kind == 2)));
      case 3, 9 ->
          new Accept(in.number(), readBallot(in), HistoryCodec.readDecision(in, kind == 3));
      case 4 -> new Accepted(in.number(), readBallot(in));
      case 5 -> new Overtaken(in.number(), readBallot(in));
      case 6, 10 -> new Decided(HistoryCodec.read(in, kind == 6));
      case 7 -> new InEpoch(in.number());
      default -> throw new WireException("unknown membership message kind " + kind, null);
    };
  }
}
