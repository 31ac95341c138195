package dev.converge.replica.membership.state;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The status of the replica set, as one node sees it.
 *
 * @param self this replica
 * @param epoch -1 while no set is formed
 * @param phase this replica's phase: {@code unformed}, {@code joining}, {@code checking}, {@code
 *     fetching}, {@code active} or {@code over}; on its way back, {@code suspended}, {@code
 *     copying}, {@code returning} or {@code recovering}
 * @param refusesWrites why commands are refused; null if they are accepted
 * @param members the members, sorted by id; empty while no set is formed
 * @param finalTime events at or before it are final
 * @param finalityLagMillis an upper bound on the age of the oldest event that is not final, among
 *     those stored since the start; 0 if there is none
 * @param heldBackBy the replicas that finality waits for: the unreachable ones, if there are any
 * @param fenced the replicas whose logs are fenced because their retirement is proposed
 * @param open the requested changes that are not decided yet
 * @param notes messages for operators: what a bootstrap or a join waits for, a refusal, or a second
 *     replica set
 */
public record ReplicasStatus(
    ReplicaId self,
    long epoch,
    String phase,
    @Nullable String refusesWrites,
    List<Member> members,
    HybridTimestamp finalTime,
    long finalityLagMillis,
    List<ReplicaId> heldBackBy,
    List<ReplicaId> fenced,
    List<String> open,
    List<String> notes) {
  /** The words that identify a note about writes that this replica cannot recover. */
  public static final String UNRECOVERED = "cannot recover the writes to ";

  /** The words that identify a note about a peer of another replica set. */
  public static final String FOREIGN = " belongs to another replica set";

  /** The words in such a note if a rejoin would move this replica to the other set. */
  public static final String REJOIN_HERE = "'converge rejoin' on this node";

  /** The words that identify a note about event time that is ahead of the wall clock. */
  public static final String EVENTS_AHEAD = "events are dated ";

  /** The words that identify a note about a member that has another branch of a log. */
  public static final String FORKED = " and this node have different versions of row ";

  /** The words that identify a note about two decisions for one epoch. */
  public static final String DIVERGED = " differs on ";

  /** The words that identify a note about members that can no longer decide a change. */
  public static final String NO_MAJORITY = "the replica set has lost its majority: ";

  private static final Map<String, String> ALARMS =
      Map.of(
          UNRECOVERED,
          "unrecovered",
          FOREIGN,
          "foreign-peer",
          EVENTS_AHEAD,
          "events-ahead",
          FORKED,
          "forked-log",
          DIVERGED,
          "forked-membership",
          NO_MAJORITY,
          "majority-lost");

  /** Returns the kinds of alarms that notes can raise. */
  public static Set<String> alarmKinds() {
    return Set.copyOf(ALARMS.values());
  }

  /** Returns the kind of alarm that a note raises; null if it only informs. */
  public static @Nullable String alarmOf(String note) {
    // The first words decide, because the rest of a note may quote an entity's id.
    return ALARMS.keySet().stream()
        .filter(note::contains)
        .min(Comparator.comparingInt(note::indexOf))
        .map(ALARMS::get)
        .orElse(null);
  }

  public ReplicasStatus {
    members = List.copyOf(members);
    heldBackBy = List.copyOf(heldBackBy);
    fenced = List.copyOf(fenced);
    open = List.copyOf(open);
    notes = List.copyOf(notes);
  }

  /**
   * The status of one member.
   *
   * @param reachable whether it was heard from recently; true for this replica
   * @param lagRows the number of known rows that it has not confirmed, by origin; complete logs are
   *     omitted
   * @param promiseAgeMillis the age of its newest known watermark, by the clocks; -1 if none is
   *     known
   * @param suspended whether its log is closed, so that finality does not wait for it
   * @param released whether compaction does not wait for it either
   */
  public record Member(
      ReplicaId replica,
      boolean reachable,
      Map<ReplicaId, Long> lagRows,
      long promiseAgeMillis,
      boolean suspended,
      boolean released) {
    public Member {
      lagRows = Map.copyOf(lagRows);
    }

    /** Creates the status of a member that is not suspended. */
    public Member(
        ReplicaId replica, boolean reachable, Map<ReplicaId, Long> lagRows, long promiseAgeMillis) {
      this(replica, reachable, lagRows, promiseAgeMillis, false, false);
    }
  }
}
