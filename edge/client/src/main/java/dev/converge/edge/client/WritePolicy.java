package dev.converge.edge.client;

import dev.converge.edge.client.core.Priority;
import org.jspecify.annotations.Nullable;

/**
 * The treatment of writes to a type. A write is stored and shown at once under every policy.
 *
 * @param awaitsMajority whether {@link Written#verdict} waits until a majority of nodes has the
 *     write, instead of one node
 * @param priority their place in the order of sending
 * @param coalescer merges writes that were not sent yet; null keeps each
 */
public record WritePolicy(
    boolean awaitsMajority, Priority priority, @Nullable Coalescer coalescer) {
  /** Confirmed by one node, of normal priority, never merged. */
  public static final WritePolicy DEFAULT = new WritePolicy(false, Priority.NORMAL, null);

  /** Confirms a write only when the loss of a node cannot undo it. */
  public WritePolicy majority() {
    return new WritePolicy(true, priority, coalescer);
  }

  /** Sets the priority. */
  public WritePolicy priority(Priority other) {
    return new WritePolicy(awaitsMajority, other, coalescer);
  }

  /**
   * Merges writes that wait: the history then has one event for them, with the time of the last.
   */
  public WritePolicy coalescing(Coalescer rule) {
    return new WritePolicy(awaitsMajority, priority, rule);
  }
}
