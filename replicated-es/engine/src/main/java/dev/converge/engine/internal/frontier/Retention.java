package dev.converge.engine.internal.frontier;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;

/**
 * The current bounds up to which events may be released. Immutable and thread-safe; each query
 * costs O(log origins).
 *
 * <p>An event leaves <em>memory</em> when it is final and stable, because its position, decision
 * and effect can no longer change. It can still be a rival of a future event whose client read the
 * entity long ago. In that rare case, the entity reloads its recent events from the journal, which
 * costs as much as an activation.
 *
 * <p>An event therefore leaves the <em>journal</em> only when it is below the floor. By announcing
 * a floor, a replica declares that its future events count as having observed everything below it,
 * regardless of the client's context ({@code context.merge(floor)}). Replicas delay the floor by
 * the time for which clients may be offline. Once all announcements have arrived, together with the
 * logs that precede them, no future event can be concurrent with an event below every replica's
 * floor.
 *
 * @param finalTime the time at or before which events are final; see {@link FinalFrontier#time}
 * @param stable the LSN of each origin that every member has stored; see {@link
 *     StableFrontier#vector}
 * @param floor the LSN of each origin that is below every member's floor
 * @param keepFrom the time from which events are kept in the journal for inspection
 */
public record Retention(
    HybridTimestamp finalTime,
    VersionVector stable,
    VersionVector floor,
    HybridTimestamp keepFrom) {

  /** Returns whether an event may be released from memory, with its effect kept in the snapshot. */
  public boolean mayLeaveMemory(ReplicaId origin, long lsn, HybridTimestamp time) {
    return time.compareTo(finalTime) <= 0 && lsn <= stable.get(origin);
  }

  /**
   * Returns whether an event may be removed from the journal.
   *
   * @param inSnapshot whether the oldest usable snapshot of its entity covers the event
   */
  public boolean mayLeaveJournal(
      ReplicaId origin, long lsn, HybridTimestamp time, boolean inSnapshot) {
    return inSnapshot
        && mayLeaveMemory(origin, lsn, time)
        && lsn <= floor.get(origin)
        && time.compareTo(keepFrom) < 0;
  }
}
