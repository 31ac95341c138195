package dev.converge.node.sync.partition;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.WriteItem;

/**
 * Decides when a gateway may refuse a write. Another gateway may already have accepted it and lost
 * the response; the write is then committed regardless. An attempt can have no effect once its
 * deadline has passed and all events up to that time are here, so a refusal after that is final.
 */
public final class Refusals {
  private Refusals() {}

  /** Returns whether any event that another gateway created for the write must have arrived. */
  static boolean mayRefuse(WriteItem item, long finalTo) {
    return item.tried() <= finalTo;
  }

  /** Works like {@link #of}, and requests the finality that a waiting write needs. */
  static Verdict at(GatewayNode node, WriteItem item, String rule, String why, long finalTo) {
    // No watermark can cover a future time yet; the device retries.
    if (!mayRefuse(item, finalTo) && item.tried() <= node.now()) {
      node.findFor(item.id()).ifPresent(GatewayPartition::requestFinality);
    }
    return of(item, rule, why, finalTo);
  }

  /**
   * Returns the verdict on a write that this node would refuse.
   *
   * @param finalTo up to what time all events were here <em>before</em> the write was looked at
   */
  static Verdict of(WriteItem item, String rule, String why, long finalTo) {
    return mayRefuse(item, finalTo)
        ? Verdict.refused(item.name(), rule, why)
        : EntityCommands.awaitsPeers(
            item,
            "this node would reject the write ("
                + why
                + "), but another gateway may have accepted it; waiting for all other nodes");
  }

  /**
   * Corrects an entity's verdict at a node that lacks events which the device has seen. The write's
   * context covers its own entity, but access rules also read ancestors and memberships.
   */
  public static Verdict whileLagging(WriteItem item, Verdict verdict) {
    return verdict.is() == Verdict.Is.REFUSED && Frame.Problem.NOT_ALLOWED.equals(verdict.rule())
        ? EntityCommands.awaitsHistory(item)
        : verdict;
  }
}
