package dev.converge.engine.internal.membership;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.Promise;

/** An input to {@link ReplicaLifecycle}. */
public sealed interface LifecycleInput {
  /** The join record for this replica came, with the sponsor's snapshot, and both are stored. */
  record Joined(JoinRecord record) implements LifecycleInput {}

  /** The newly stored positions, {origin → LSN}, including local entries. */
  record Stored(VersionVector held) implements LifecycleInput {}

  /**
   * A peer's positions at the handshake. This ends the previous session, whose entries are no
   * longer accepted.
   *
   * @param lsn up to where it has this replica's log
   * @param sameUpTo up to where that is the same as here (by the hashes of the entries)
   * @param holds {origin → LSN}: what it has. All that anybody counts on, some member has
   * @param promise the newest promise of this replica that it knows
   */
  record PeerHas(ReplicaId peer, long lsn, long sameUpTo, VersionVector holds, Promise promise)
      implements LifecycleInput {}

  /** The replica learns that it is retired: {@link MembershipEffect.Retired}. */
  record Retired(long cutOff) implements LifecycleInput {}
}
