package dev.converge.pekko.membership;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.membership.Membership;
import dev.converge.pekko.journal.ReplicaLog;
import dev.converge.pekko.membership.codec.MembershipCodec;
import dev.converge.pekko.membership.codec.VersionedReader;
import dev.converge.pekko.membership.codec.VersionedWriter;
import dev.converge.pekko.membership.frontier.LogSummary;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A suspended member's stored decision to continue as its next incarnation. It takes effect when
 * the journal is next opened, so that the successor inherits the last vote.
 *
 * <p>For Converge's own modules; not part of the API.
 *
 * @param isToCopy whether the successor has a copy of a member's journal, instead of this one
 * @param journalId the successor's {@link #journalIdOf}
 * @param recalledIn the epoch of the recall after which the copy was begun; 0 if there was none
 */
public record Handover(
    ReplicaId successor, boolean isToCopy, ReplicaId journalId, long recalledIn) {
  static final String STATE = "handover";
  private static final int FORMAT_VERSION = 1;
  private static final int WITH_RECALL = 2;

  /** Returns the handover that is due in a journal. Blocks on the database. */
  public static Optional<Handover> dueIn(ReplicaLog log) {
    return in(log)
        .filter(it -> it.successor.incarnation() > log.self().incarnation())
        // A command that was in flight may have committed after the decision.
        .filter(it -> it.isToCopy || !membershipIn(log).roster().hasTail(log.held()));
  }

  /** Returns whether a journal belongs to a successor that has not begun yet. May block. */
  static boolean awaitsAdmission(ReplicaLog log) {
    return log.promise().time().equals(HybridTimestamp.ZERO)
        && in(log).filter(it -> it.successor.equals(log.self())).isPresent();
  }

  /**
   * Returns the incarnation since which a journal has only grown. Files that are derived from it
   * stay valid as long as this id does. Blocks on the database.
   */
  public static ReplicaId journalIdOf(ReplicaLog log) {
    return in(log)
        .filter(it -> it.successor.equals(log.self()))
        .map(Handover::journalId)
        .orElse(log.self());
  }

  /** Returns the {@link #recalledIn} with which a journal was handed over, or 0. May block. */
  static long recallOf(ReplicaLog log) {
    return in(log)
        .filter(it -> it.successor.equals(log.self()))
        .map(Handover::recalledIn)
        .orElse(0L);
  }

  private static Optional<Handover> in(ReplicaLog log) {
    return log.state(STATE).map(Handover::decode);
  }

  private static Membership membershipIn(ReplicaLog log) {
    return Membership.of(MembershipCodec.durable(log.state(Epochs.STATE).orElseThrow()));
  }

  /** Returns the named values in which the successor differs from {@code former}. May block. */
  public Map<String, byte[]> states(ReplicaLog former) {
    Map<String, byte[]> states = new TreeMap<>(Succession.statesOf(successor, former));
    Membership membership = membershipIn(former).resumingAs(successor, VersionVector.empty());
    states.put(Epochs.STATE, MembershipCodec.durable(membership.durable()));
    states.put(Succession.STATE, new Succession.Choice(successor, false).encode());
    if (isToCopy) {
      states.put(Incarnation.MARKS, new LogSummary().encode());
    }
    return states;
  }

  byte[] encode() {
    return VersionedWriter.write(
        recalledIn > 0 ? WITH_RECALL : FORMAT_VERSION,
        out -> {
          out.replica(successor).flag(isToCopy).replica(journalId);
          if (recalledIn > 0) {
            out.number(recalledIn);
          }
        });
  }

  static Handover decode(byte[] bytes) {
    boolean hasRecall = VersionedReader.hasVersion(bytes, WITH_RECALL);
    return VersionedReader.read(
        "the successor of a suspended member",
        hasRecall ? WITH_RECALL : FORMAT_VERSION,
        bytes,
        in -> new Handover(in.replica(), in.flag(), in.replica(), hasRecall ? in.number() : 0));
  }
}
