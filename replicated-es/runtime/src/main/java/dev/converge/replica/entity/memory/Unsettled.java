package dev.converge.replica.entity.memory;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.replica.replication.ReplicaState.Frontier;
import org.jspecify.annotations.Nullable;

/**
 * The frontier progress that an entity waits for: that its next event becomes final, or that the
 * first in memory may leave it.
 *
 * @param nextFinal the time of the first event that is not final; null if all are
 * @param head the event that leaves memory next
 */
public record Unsettled(@Nullable HybridTimestamp nextFinal, EventPositions.Head head) {
  /** Returns whether the frontier has advanced enough to matter to the entity. O(log replicas). */
  public boolean isMovedBy(Frontier frontier) {
    HybridTimestamp time = frontier.finalTime();
    return (nextFinal != null && nextFinal.compareTo(time) <= 0)
        || (head.time().compareTo(time) <= 0
            && head.lsn() > 0
            && head.lsn() <= frontier.stable().get(head.origin()));
  }
}
