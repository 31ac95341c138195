package dev.converge.replica.membership.suspension;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.membership.loss.LogAudit;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.membership.state.MembershipContext;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a replica with a tail tries to keep its journal, as far as that takes the
 * members' help. The {@link Tail} checks the rest when the journal is next opened. Runs on the
 * loop.
 */
final class TailCheck {
  private final MembershipContext context;
  private final Epochs epochs;

  /** The last rows of closed logs that a member has too. */
  private final Set<Dot> same = new HashSet<>();

  private boolean isAsking;
  private @Nullable String obstacle;

  /** Blocks shortly on the database. */
  TailCheck(MembershipContext context, Epochs epochs) {
    this.context = context;
    this.epochs = epochs;
    if (Handover.wantedCopy(context.log) || !LogAudit.forksIn(context.log).isEmpty()) {
      obstacle = "cannot remove its unreplicated writes from its journal";
    }
  }

  /** Returns why the replica needs a copy; null while nothing says so. */
  @Nullable String obstacle() {
    return obstacle;
  }

  /**
   * Continues the check, and returns whether it is passed; call it periodically.
   *
   * @param member one that has just responded
   */
  boolean advance(ReplicaId member) {

    for (Map.Entry<ReplicaId, Long> end : epochs.roster().cutOffs().entrySet()) {
      ReplicaId origin = end.getKey();
      long lsn = end.getValue();
      if (lsn > 0 && context.log.held().get(origin) > lsn && !same.contains(new Dot(origin, lsn))) {

        if (!isAsking) {
          compare(member, new Dot(origin, lsn));
        }
        return false;
      }
    }
    return obstacle == null;
  }

  private void compare(ReplicaId member, Dot row) {
    isAsking = true;
    context.then(
        context.link.hasSameRow(member.name(), row.replica(), row.sequence()),
        isSame -> {
          isAsking = false;
          if (isSame) {
            same.add(row);
          } else {
            obstacle = "has another version of the log of " + row.replica();
          }
        },
        _ -> isAsking = false);
  }
}
