package dev.converge.replica.membership.codec;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.Decision;
import dev.converge.engine.internal.membership.EpochChange;
import dev.converge.engine.internal.membership.EpochHistory;
import dev.converge.engine.internal.membership.RosterState;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The encoding of decisions and checkpoints. The <em>plain</em> layout has only changes. It is
 * never written, but journals contain it and 0.7.0 sends it.
 */
final class HistoryCodec {
  private HistoryCodec() {}

  static void write(VersionedWriter out, EpochHistory history) {
    out.maybe(history.checkpoint(), HistoryCodec::writeCheckpoint)
        .list(history.decisions(), HistoryCodec::writeDecision);
  }

  static EpochHistory read(VersionedReader in, boolean isPlain) {
    return new EpochHistory(
        isPlain ? null : in.maybe(HistoryCodec::readCheckpoint),
        in.list(i -> readDecision(i, isPlain)));
  }

  static void writeDecision(VersionedWriter out, Decision decision) {
    MembershipCodec.writeChange(out, decision.change());
    out.replicas(decision.released()).replicas(decision.recalled());
  }

  static Decision readDecision(VersionedReader in, boolean isPlain) {
    EpochChange change = MembershipCodec.readChange(in);
    return isPlain ? Decision.of(change) : new Decision(change, in.replicas(), in.replicas());
  }

  private static void writeCheckpoint(VersionedWriter out, RosterState state) {
    out.number(state.epoch())
        .list(state.logs().entrySet(), (o, it) -> writeLog(o.replica(it.getKey()), it.getValue()))
        .list(state.seats().entrySet(), (o, it) -> writeSeat(o.replica(it.getKey()), it.getValue()))
        .vector(state.base());
  }

  private static RosterState readCheckpoint(VersionedReader in) {
    return new RosterState(
        in.number(),
        byReplica(in, HistoryCodec::readLog),
        byReplica(in, HistoryCodec::readSeat),
        in.vector());
  }

  private static <T> SortedMap<ReplicaId, T> byReplica(
      VersionedReader in, Function<VersionedReader, T> value) {
    SortedMap<ReplicaId, T> all = new TreeMap<>();
    in.list(i -> Map.entry(i.replica(), value.apply(i)))
        .forEach(it -> all.put(it.getKey(), it.getValue()));
    return all;
  }

  private static void writeLog(VersionedWriter out, RosterState.Log log) {
    out.number(log.admittedIn())
        .flag(log.isSelfSponsored())
        .flag(log.wasSuspended())
        .maybe(log.cutOff(), VersionedWriter::number)
        .number(log.retiredIn());
  }

  private static RosterState.Log readLog(VersionedReader in) {
    return new RosterState.Log(
        in.number(), in.flag(), in.flag(), in.maybe(VersionedReader::number), in.number());
  }

  private static void writeSeat(VersionedWriter out, RosterState.Seat seat) {
    out.maybe(seat.admission(), MembershipCodec::writeChange)
        .maybe(seat.sponsorEnd(), VersionedWriter::number)
        .number(seat.reopenedIn())
        .flag(seat.isReleased())
        .number(seat.recalledIn());
  }

  private static RosterState.Seat readSeat(VersionedReader in) {
    return new RosterState.Seat(
        in.maybe(MembershipCodec::readChange),
        in.maybe(VersionedReader::number),
        in.number(),
        in.flag(),
        in.number());
  }
}
