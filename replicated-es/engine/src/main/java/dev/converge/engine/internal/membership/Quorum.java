package dev.converge.engine.internal.membership;

import dev.converge.crdt.clock.ReplicaId;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rule for deciding the next epoch: a majority of the members, or a majority of those other
 * than the epoch's joiner. The joiner may never start, as its sponsor may be gone without writing
 * its record; if it always had to be outvoted, losing one more disk would stop a set of three.
 *
 * <p>Any two of these meet. Of the n members besides the joiner a majority of all n + 1 has at
 * least ⌊(n + 1) / 2⌋, a majority of n has ⌊n / 2⌋ + 1, together n + 1. Immutable and thread-safe.
 *
 * @param set the members
 * @param joiner who came with this epoch; null if nobody did
 */
public record Quorum(ReplicaSet set, @Nullable ReplicaId joiner) {
  /** Returns whether these replicas form a quorum. O(members). */
  public boolean isAmong(Collection<ReplicaId> replicas) {
    if (set.isMajority(replicas)) {
      return true;
    }
    if (joiner == null || set.voters().size() == 1) {
      return false;
    }
    return new ReplicaSet(set.epoch(), Sets.without(set.voters(), List.of(joiner)))
        .isMajority(replicas);
  }
}
