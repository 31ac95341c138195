package dev.converge.pekko;

import dev.converge.crdt.clock.Dot;

/**
 * A person's decision on a conflict; the entity makes an event of it: {@link
 * ReplicatedEntity#onDecision}.
 *
 * @param <C> commands
 */
public sealed interface Choice<C> {
  /**
   * The choice of one side.
   *
   * @param side one of the conflict's
   */
  record Side<C>(Dot side) implements Choice<C> {}

  /**
   * None of the sides: this, in their place.
   *
   * @param command what shall be
   */
  record Instead<C>(C command) implements Choice<C> {}

  /** The choice to keep the current state. */
  record AsItIs<C>() implements Choice<C> {}
}
