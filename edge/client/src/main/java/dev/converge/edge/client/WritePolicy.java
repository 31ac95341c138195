package dev.converge.edge.client;

import dev.converge.edge.client.core.Priority;
import org.jspecify.annotations.Nullable;

/**
 * Controls how writes to an entity type are sent and acknowledged. With every policy, a write is
 * stored locally and is visible immediately.
 *
 * @param awaitsMajority whether {@link Written#verdict} waits for a majority of nodes instead of
 *     one node
 * @param priority the upload priority
 * @param coalescer merges unsent writes; null disables merging
 */
public record WritePolicy(
    boolean awaitsMajority, Priority priority, @Nullable Coalescer coalescer) {
  /** The default policy: acknowledgment by one node, normal priority, and no merging. */
  public static final WritePolicy DEFAULT = new WritePolicy(false, Priority.NORMAL, null);

  /**
   * Returns a copy that waits for a majority of nodes, so that the loss of one node cannot undo an
   * acknowledged write.
   */
  public WritePolicy majority() {
    return new WritePolicy(true, priority, coalescer);
  }

  /** Returns a copy with the given priority. */
  public WritePolicy priority(Priority other) {
    return new WritePolicy(awaitsMajority, other, coalescer);
  }

  /**
   * Returns a copy that merges unsent writes. The entity's history records merged writes as one
   * event, with the timestamp of the last write.
   */
  public WritePolicy coalescing(Coalescer rule) {
    return new WritePolicy(awaitsMajority, priority, rule);
  }
}
