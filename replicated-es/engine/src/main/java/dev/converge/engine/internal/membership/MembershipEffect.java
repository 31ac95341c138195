package dev.converge.engine.internal.membership;

import dev.converge.crdt.clock.ReplicaId;
import java.util.NavigableSet;

/** An effect that {@link Membership} asks its shell to carry out. */
public sealed interface MembershipEffect {
  /** Send it; it may be lost. */
  record Send(ReplicaId to, MembershipMessage message) implements MembershipEffect {}

  /**
   * Take no more of these replicas' logs, from anybody, and confirm nothing to them, until the next
   * epoch begins. Already in force for what the state says it holds.
   */
  record Fence(NavigableSet<ReplicaId> replicas) implements MembershipEffect {}

  /** An epoch begins: hand the roster to {@link MemberFrontiers#began}. Fences are lifted. */
  record Began(Roster roster, EpochChange change) implements MembershipEffect {}

  /**
   * Like {@link Began}, for the epoch of a peer's checkpoint; the changes before it are unknown.
   */
  record Skipped(Roster roster) implements MembershipEffect {}

  /** A request to this replica, as sponsor, to write a {@link JoinRecord} into its log, once. */
  record Sponsor(EpochChange change) implements MembershipEffect {}

  /** The retirement of this replica, to be passed to {@link ReplicaLifecycle}. */
  record Retired(long cutOff) implements MembershipEffect {}

  /** The open proposal came to nothing: somebody else's was decided, or is under way. */
  record GaveUp(Change change, String reason) implements MembershipEffect {}

  /** The proposal is not possible. */
  record Refused(Change change, String reason) implements MembershipEffect {}

  /**
   * Two different changes to one epoch were decided: somebody used force on both sides. Nothing
   * merges this; an operator chooses a side, and the others come back as new incarnations.
   */
  record Diverged(ReplicaId peer, Decision here, Decision there) implements MembershipEffect {}
}
