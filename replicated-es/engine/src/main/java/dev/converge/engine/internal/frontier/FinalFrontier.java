package dev.converge.engine.internal.frontier;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the time up to which events are final on one node: the minimum of all members' effective
 * watermarks ({@link Promise}). Mutable and not thread-safe. Every call costs O(members).
 *
 * <p>A watermark becomes effective once the member's log has been received and applied up to its
 * LSN, because no earlier event can then be in flight. Of each member's pending watermarks, only
 * the oldest and the newest are kept. This bounds memory usage and still guarantees progress under
 * continuous load.
 *
 * <table>
 *   <caption>Member state transitions</caption>
 *   <tr><th>State</th><th>Input</th><th>Result</th></tr>
 *   <tr><td>unknown</td><td>join(start)</td><td>active, with watermark start</td></tr>
 *   <tr><td>active</td><td>promised, log received</td><td>active, with the new
 *       watermark</td></tr>
 *   <tr><td>active</td><td>promised, log not yet received</td><td>active; the watermark is
 *       pending</td></tr>
 *   <tr><td>active</td><td>received</td><td>the newest covered watermark becomes
 *       effective</td></tr>
 *   <tr><td>active</td><td>retire(cut-off), log received</td><td>retired</td></tr>
 *   <tr><td>active</td><td>retire(cut-off), log not yet received</td><td>leaving</td></tr>
 *   <tr><td>leaving</td><td>received up to the cut-off</td><td>retired</td></tr>
 *   <tr><td>leaving, retired</td><td>reopen</td><td>active</td></tr>
 * </table>
 *
 * <p>Invariant: {@link #time} never decreases.
 */
public final class FinalFrontier {
  private static final long STAYS = -1;

  private static final class Member {
    private Promise counted;
    private @Nullable Promise oldestWaiting;
    private @Nullable Promise newestWaiting;
    private long received;
    private long cutOff = STAYS;

    Member(Promise counted) {
      this.counted = counted;
    }

    boolean isRetired() {
      return cutOff != STAYS && received >= cutOff;
    }

    void promised(Promise promise) {
      if (!promise.isNewerThan(counted)) {
        return;
      }
      if (oldestWaiting != null && !promise.isNewerThan(oldestWaiting)) {
        newestWaiting = newestWaiting == null ? oldestWaiting : newestWaiting;
        oldestWaiting = promise;
      } else if (oldestWaiting == null) {
        oldestWaiting = promise;
      } else if (newestWaiting == null || promise.isNewerThan(newestWaiting)) {
        newestWaiting = promise;
      }
      settle();
    }

    void received(long lsn) {
      received = Math.max(received, lsn);
      settle();
    }

    private void settle() {
      if (newestWaiting != null && newestWaiting.lsn() <= received) {
        counted = newestWaiting;
        oldestWaiting = null;
        newestWaiting = null;
      } else if (oldestWaiting != null && oldestWaiting.lsn() <= received) {
        counted = oldestWaiting;
        oldestWaiting = newestWaiting;
        newestWaiting = null;
      }
    }

    @Override
    public String toString() {
      return counted
          + (oldestWaiting == null ? "" : " waits " + oldestWaiting)
          + (newestWaiting == null ? "" : " and " + newestWaiting)
          + " received "
          + received
          + (cutOff == STAYS ? "" : " of " + cutOff);
    }
  }

  private final Map<ReplicaId, Member> members = new TreeMap<>();
  private HybridTimestamp time = HybridTimestamp.ZERO;

  /** Creates an empty frontier. */
  public FinalFrontier() {}

  /**
   * Adds a member; the local replica must also be added. Known members are ignored.
   *
   * @param start a time before all of the member's events: zero for initial members, otherwise the
   *     time of its join record
   * @throws IllegalArgumentException if {@code start} is before the final time, which means that
   *     the member's sponsor violated its own watermark
   */
  public void join(ReplicaId replica, HybridTimestamp start) {
    if (members.containsKey(replica)) {
      return;
    }
    if (start.compareTo(time) < 0) {
      throw new IllegalArgumentException(
          replica
              + " cannot join with events from "
              + start
              + ", because events up to "
              + time
              + " are already final");
    }
    members.put(replica, new Member(new Promise(0, start)));
    advance();
  }

  /**
   * Records a member's watermark, unless a newer one is known.
   *
   * @throws IllegalArgumentException if the replica is unknown, or the watermark contradicts an
   *     earlier one
   */
  public void promised(ReplicaId replica, Promise promise) {
    Member member = member(replica);
    if (!member.isRetired()) {
      member.promised(promise);
      advance();
    }
  }

  /**
   * Records that a member's log is received and applied up to {@code lsn}; for the local replica,
   * committed.
   *
   * @throws IllegalArgumentException if the replica is not known
   */
  public void received(ReplicaId replica, long lsn) {
    Member member = member(replica);
    if (lsn > member.received) {
      member.received(lsn);
      advance();
    }
  }

  /**
   * Retires a member whose log ends at {@code cutOff}. The member continues to limit finality until
   * its log has been received up to that position.
   *
   * @throws IllegalArgumentException if the replica is unknown, or was retired with a different
   *     cut-off
   */
  public void retire(ReplicaId replica, long cutOff) {
    Member member = member(replica);
    if (member.cutOff != STAYS && member.cutOff != cutOff) {
      throw new IllegalArgumentException(
          replica
              + " was retired at LSN "
              + member.cutOff
              + " and cannot be retired again at "
              + cutOff);
    }
    member.cutOff = cutOff;
    advance();
  }

  /**
   * Counts a retired member again, because its log continues beyond the cut-off. Its next events
   * must be later than the final time of every node, as those of a joiner are.
   *
   * @throws IllegalArgumentException if the replica is unknown
   */
  public void reopen(ReplicaId replica) {
    member(replica).cutOff = STAYS;
  }

  private Member member(ReplicaId replica) {
    Member member = members.get(replica);
    if (member == null) {
      throw new IllegalArgumentException(replica + " is not a member; it must join first");
    }
    return member;
  }

  private void advance() {
    HybridTimestamp least = null;
    for (Member member : members.values()) {
      if (!member.isRetired() && (least == null || member.counted.time().compareTo(least) < 0)) {
        least = member.counted.time();
      }
    }
    if (least != null) {
      time = time.max(least);
    }
  }

  /** Returns the time at or before which events are final. */
  public HybridTimestamp time() {
    return time;
  }

  /** Returns whether an event with this time is final: no future event can be ordered before it. */
  public boolean isFinal(HybridTimestamp eventTime) {
    return eventTime.compareTo(time) <= 0;
  }

  /** Returns the members that hold the frontier back, sorted, for diagnosing a stall. */
  public List<ReplicaId> heldBackBy() {
    List<ReplicaId> replicas = new ArrayList<>();
    members.forEach((replica, member) -> {
      if (!member.isRetired() && member.counted.time().compareTo(time) <= 0) {
        replicas.add(replica);
      }
    });
    return replicas;
  }

  /** Formats the complete state: instances with equal strings behave alike. */
  @Override
  public String toString() {
    return time + " of " + members;
  }
}
