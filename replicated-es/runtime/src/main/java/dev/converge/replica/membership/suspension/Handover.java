package dev.converge.replica.membership.suspension;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.replica.journal.RemovedTail;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.membership.codec.MembershipCodec;
import dev.converge.replica.membership.codec.VersionedReader;
import dev.converge.replica.membership.codec.VersionedWriter;
import dev.converge.replica.membership.finality.MembershipRecords;
import dev.converge.replica.membership.frontier.LogSummary;
import dev.converge.replica.membership.loss.Succession;
import dev.converge.replica.membership.state.Epochs;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/**
 * A suspended member's stored decision to continue as its next incarnation. It takes effect when
 * the journal is next opened, so that the successor inherits the last vote.
 *
 * @param journalId the {@link #journalIdOf} with which derived files are valid for the successor;
 *     for {@link Way#WITHOUT_TAIL}, once they are renewed
 * @param recalledIn the epoch of the recall after which the copy was begun; 0 if there was none
 */
public record Handover(ReplicaId successor, Way way, ReplicaId journalId, long recalledIn) {
  public static final String STATE = "handover";
  private static final int FORMAT_VERSION = 1;
  private static final int WITH_RECALL = 2;

  /** Stored only until the tail is removed. */
  private static final int REMOVES_TAIL = 3;

  /** The journal that the successor gets. */
  public enum Way {
    /** This one, which has no tail. */
    SAME_JOURNAL,
    /** This one, after its {@link Tail} has moved to the attic. */
    WITHOUT_TAIL,
    /** A copy of a member's. */
    COPY
  }

  /** Returns the handover that is due in a journal. Blocks on the database. */
  public static Optional<Handover> dueIn(ReplicaLog log) {
    return pendingIn(log)
        // A command that was in flight may have committed after the decision.
        .filter(
            it -> it.way != Way.SAME_JOURNAL || !membershipIn(log).roster().hasTail(log.held()));
  }

  private static Optional<Handover> pendingIn(ReplicaLog log) {
    return in(log).filter(it -> it.successor.incarnation() > log.self().incarnation());
  }

  /** Returns whether the removal of a journal's tail is due. Blocks on the database. */
  public static boolean removesTailOf(ReplicaLog log) {
    return pendingIn(log).filter(it -> it.way == Way.WITHOUT_TAIL).isPresent();
  }

  /** Replaces this decision by one for a copy, which the member makes once it runs again. */
  public CompletionStage<Void> askForCopy(ReplicaLog log) {
    return log.putState(STATE, new Handover(successor, Way.COPY, successor, 0).encode());
  }

  /** Returns whether this incarnation has decided on a copy that it does not have. May block. */
  public static boolean wantedCopy(ReplicaLog log) {
    return pendingIn(log).filter(it -> it.way == Way.COPY).isPresent();
  }

  /** Returns whether a journal belongs to a successor that has not begun yet. May block. */
  public static boolean awaitsAdmission(ReplicaLog log) {
    if (!log.promise().time().equals(HybridTimestamp.ZERO)) {
      return false;
    }
    // It may have chosen a successor of its own, which has not taken over.
    return pendingIn(log).isPresent()
        ? !membershipIn(log).durable().first().contains(log.self())
        : in(log).filter(it -> it.successor.equals(log.self())).isPresent();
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

  /**
   * Returns what a journal lost in the returns that led to its {@link #journalIdOf}, as far as that
   * is known, oldest first. May block.
   */
  public static List<RemovedTail> removedTailsOf(ReplicaLog log) {
    List<RemovedTail> tails = RemovedTail.in(log);
    return tails.isEmpty() || tails.getLast().after().equals(journalIdOf(log)) ? tails : List.of();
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

  public static Membership membershipIn(ReplicaLog log) {
    return Membership.of(MembershipCodec.durable(log.state(Epochs.STATE).orElseThrow()));
  }

  /** Returns the named values in which the successor differs from {@code former}. May block. */
  public Map<String, byte[]> states(ReplicaLog former) {
    Map<String, byte[]> states = new TreeMap<>(Succession.statesOf(successor, former));
    Membership membership = membershipIn(former).resumingAs(successor, VersionVector.empty());
    states.put(Epochs.STATE, MembershipCodec.durable(membership.durable()));

    if (way != Way.SAME_JOURNAL) {
      states.put(MembershipRecords.MARKS, new LogSummary().encode());
    }
    return states;
  }

  public byte[] encode() {
    int version =
        way == Way.WITHOUT_TAIL ? REMOVES_TAIL : recalledIn > 0 ? WITH_RECALL : FORMAT_VERSION;
    return VersionedWriter.write(
        version,
        out -> {
          out.replica(successor).flag(way == Way.COPY).replica(journalId);
          if (version >= WITH_RECALL) {
            out.number(recalledIn);
          }
        });
  }

  public static Handover decode(byte[] bytes) {
    int version =
        VersionedReader.hasVersion(bytes, REMOVES_TAIL)
            ? REMOVES_TAIL
            : VersionedReader.hasVersion(bytes, WITH_RECALL) ? WITH_RECALL : FORMAT_VERSION;
    Way withoutCopy = version == REMOVES_TAIL ? Way.WITHOUT_TAIL : Way.SAME_JOURNAL;
    return VersionedReader.read(
        "the successor of a suspended member",
        version,
        bytes,
        in ->
            new Handover(
                in.replica(),
                in.flag() ? Way.COPY : withoutCopy,
                in.replica(),
                version >= WITH_RECALL ? in.number() : 0));
  }
}
