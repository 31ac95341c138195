package dev.converge.replica.membership.suspension;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.membership.state.MembershipContext;
import dev.converge.replica.membership.state.ReplicasSettings;
import java.util.Set;
import java.util.TreeSet;

/**
 * Delays the writes of a replica that may be suspended, for at most {@link ReplicasSettings#grace}.
 * One write would be a tail, and its return would then cost a copy of the whole journal. Runs on
 * the loop.
 */
public final class WriteHold {
  private final MembershipContext context;
  private final Epochs epochs;
  private final Set<ReplicaId> inSameEpoch = new TreeSet<>();
  private long until;

  /** Begins the hold of a starting replica, if its cluster suspends members. */
  public WriteHold(MembershipContext context, Epochs epochs, boolean mayBeSuspended) {
    this.context = context;
    this.epochs = epochs;
    this.until = context.nanos() + (mayBeSuspended ? context.settings.grace().toNanos() : 0);
    inSameEpoch.add(context.self());
  }

  /** Ends the hold once all active members know of no later epoch, or shortly after a majority. */
  public void reported(ReplicaId peer, long epoch) {
    if (epochs.isActive()
        && epoch >= 0
        && epoch <= epochs.set().epoch()
        && inSameEpoch.add(peer)
        && epochs.set().isMajority(inSameEpoch)) {
      boolean isCertain = inSameEpoch.containsAll(epochs.roster().active().voters());
      long left = isCertain ? 0 : context.settings.retryInterval().toNanos();
      until = context.nanos() + Math.min(left, until - context.nanos());
    }
  }

  /** Begins another hold, for a replica that has just learned of its suspension. */
  public void suspended() {
    until = context.nanos() + context.settings.grace().toNanos();
  }

  /** Ends the hold of a replica that has reopened its log. */
  public void end() {
    until = context.nanos();
  }

  public boolean isInEffect() {
    return context.nanos() - until < 0 && !epochs.roster().hasTail(context.log.held());
  }
}
