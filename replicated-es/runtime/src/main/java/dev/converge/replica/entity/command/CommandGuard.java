package dev.converge.replica.entity.command;

import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.CommandUser;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks a command or a decision before its events exist. It runs in the entity's actor, so it must
 * not block, and it rejects by throwing a {@link CommandRefusedException}. It is not called for a
 * request that was already applied, nor for replicated events.
 *
 * @param <S> the state type
 */
public interface CommandGuard<S> {
  /** The check of what an admitted command does. */
  interface Check<S> {
    /** Is told the command first; null for a decision on a conflict. */
    default void deciding(@Nullable Object command) {}

    /** Returns the state that the command handler receives as the one that the author saw. */
    default S disclosed(S seen) {
      return seen;
    }

    /**
     * Checks a command that has events.
     *
     * @param after computes the state with these events on top, before any conflict is resolved
     */
    void persisting(Supplier<S> after);

    /**
     * Checks the state after conflicts are resolved, if the author had not seen all events. A
     * rejection here costs a reload of the entity.
     */
    default void resolved(S state) {}

    /** Checks a command that has no events. */
    void unchanged();
  }

  /** Returns the user that the entity receives; if empty, it receives the command's author. */
  Optional<CommandUser> user();

  /**
   * Checks the caller before the precondition and the command handler can reveal the state. It may
   * be called again for the same command.
   *
   * @param exists whether the entity has events, including any that this node cannot read
   */
  Check<S> admit(S state, boolean exists);
}
