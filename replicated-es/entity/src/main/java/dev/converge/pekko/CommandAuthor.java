package dev.converge.pekko;

import java.util.Optional;

/**
 * The author of a command. The author may have read the entity from another replica, or long ago,
 * and so may not have seen all events of this replica; see {@code RunOptions.seen}.
 *
 * @param <S> the state type
 */
@FunctionalInterface
public interface CommandAuthor<S> {
  /**
   * Returns the state that the author saw when issuing the command. If that is not the current
   * state, computing it requires a fold of the events in memory.
   */
  S state();

  /**
   * Returns false if the author gave an empty context, as a device does until it has received the
   * entity. {@link #state} then has only the author's own commands, and does not show that the
   * entity is new. Refuse a command that needs more with the code {@link RefusalCodes#NOT_LOADED}.
   */
  default boolean hasLoaded() {
    return true;
  }

  /**
   * Returns the caller who sent the command; empty for anonymous callers, enrolled devices, timers
   * and reactions. Only {@link ReplicatedEntity#onCommand} is told the caller, so copy into the
   * event whatever the event handler needs. Decisions on conflicts and {@link StaleCommands} bypass
   * checks that use it.
   */
  default Optional<CommandUser> user() {
    return Optional.empty();
  }

  /**
   * Returns how many of the entity's events this node has parked, because they need newer code. The
   * handler's state lacks them. Always 0 on devices and in test kits.
   */
  default long parkedEventCount() {
    return 0;
  }
}
