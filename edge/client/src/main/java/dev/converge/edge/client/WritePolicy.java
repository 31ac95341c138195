package dev.converge.edge.client;

/**
 * The treatment of writes to a type. A write is stored and shown at once under every policy.
 *
 * @param awaitsMajority whether {@link Written#verdict} waits until a majority of nodes has the
 *     write, instead of one node
 */
public record WritePolicy(boolean awaitsMajority) {
  /** Confirmed by one node. */
  public static final WritePolicy DEFAULT = new WritePolicy(false);

  /** Confirms a write only when the loss of a node cannot undo it. */
  public WritePolicy majority() {
    return new WritePolicy(true);
  }
}
