package dev.converge.engine.internal.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.util.NavigableSet;

/**
 * What the members vote on to begin an epoch. A decision that releases or recalls a member does
 * nothing else, so the change in a {@link JoinRecord} is a complete decision. Immutable and
 * thread-safe.
 *
 * @param released the suspended members for which no rows are kept any more
 * @param recalled the released members for which rows are kept again, so that they can return
 */
public record Decision(
    EpochChange change, NavigableSet<ReplicaId> released, NavigableSet<ReplicaId> recalled) {
  public Decision {
    released = Sets.of(released);
    recalled = Sets.of(recalled);
  }

  /** Returns a decision that neither releases nor recalls a member. */
  public static Decision of(EpochChange change) {
    return new Decision(change, Sets.NONE, Sets.NONE);
  }

  /** Returns the decision that carries out a requested change. */
  public static Decision of(long epoch, Change change, VersionVector base) {
    return new Decision(Roster.decision(epoch, change, base), change.released(), change.recalled());
  }

  /** Returns the epoch that it begins. */
  public long epoch() {
    return change.epoch();
  }
}
