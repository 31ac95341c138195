package dev.converge.engine.internal.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/**
 * The transition from one epoch to the next. Immutable and thread-safe.
 *
 * @param epoch the new epoch
 * @param admission the replica that joins, or null
 * @param retired the replicas that are permanently removed. An id that was not a member is the
 *     internal mark of a suspension
 * @param base the LSN of each origin that the accepting members had stored. A member must reach
 *     these positions before it takes part in the next decision. For a retired replica, the
 *     position is its <em>cut-off</em>, at which its log ends. Replicas that an earlier change has
 *     retired may be omitted
 */
public record EpochChange(
    long epoch,
    @Nullable Admission admission,
    NavigableSet<ReplicaId> retired,
    VersionVector base) {
  /**
   * Checks that the epoch is at least 1.
   *
   * @throws IllegalArgumentException if the epoch is below 1
   */
  public EpochChange {
    retired = Sets.of(retired);
    if (epoch < 1) {
      throw new IllegalArgumentException("the new epoch must be at least 1, but was " + epoch);
    }
  }

  /**
   * Returns the LSN at which a retired replica's log ends.
   *
   * @throws IllegalArgumentException if this change does not retire it
   */
  public long cutOff(ReplicaId replica) {
    if (!retired.contains(replica)) {
      throw new IllegalArgumentException("epoch " + epoch + " does not retire " + replica);
    }
    return base.get(replica);
  }
}
