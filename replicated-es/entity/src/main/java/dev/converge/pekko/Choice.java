package dev.converge.pekko;

import dev.converge.crdt.clock.Dot;

/**
 * A manual decision on a conflict. The entity turns it into events in {@link
 * ReplicatedEntity#onDecision}.
 *
 * @param <C> the command type
 */
public sealed interface Choice<C> {
  /**
   * Chooses one side of the conflict.
   *
   * @param side the dot of the chosen side
   */
  record Side<C>(Dot side) implements Choice<C> {}

  /**
   * Rejects all sides and applies a command instead.
   *
   * @param command the command to apply
   */
  record Instead<C>(C command) implements Choice<C> {}

  /** Keeps the current state. */
  record AsItIs<C>() implements Choice<C> {}
}
