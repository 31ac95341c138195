package dev.converge.replica.membership.suspension;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.membership.state.MembershipContext;

/**
 * Notices that a successor cannot catch up. If its journal is an older copy, it may lack rows that
 * it had confirmed, and that the members have compacted since. Runs on the loop.
 */
final class CatchUpWatch {
  /** Counted in timeouts, and long enough for the largest message on a narrow link. */
  private static final int LIMIT = 40;

  private final MembershipContext context;
  private VersionVector held = VersionVector.empty();
  private long advancedAt;
  private long checkedAt;
  private boolean isStalled;

  CatchUpWatch(MembershipContext context) {
    this.context = context;
    this.advancedAt = context.nanos();
    this.checkedAt = advancedAt;
  }

  /** Records that rows are missing although a quorum responds; call it periodically while so. */
  void behind() {
    long now = context.nanos();
    long timeout = context.settings.patience().toNanos();
    if (!context.log.held().equals(held) || now - checkedAt > timeout) {
      held = context.log.held();
      advancedAt = now;
    }
    checkedAt = now;
    isStalled |= now - advancedAt > LIMIT * timeout;
  }

  /** Returns whether no row has arrived for so long that only a copy helps. */
  boolean isStalled() {
    return isStalled;
  }
}
