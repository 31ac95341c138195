package dev.converge.replica.entity.command;

import java.util.function.Consumer;

/**
 * A {@link dev.converge.pekko.CommandAuthor} whose command is really executed. The authors of
 * previews, replays and test kits do not implement it, so their commands have no side effects.
 */
public interface SideEffects<S> {
  /**
   * Has the entity's actor call {@code action} with the state after the command, once the command
   * is committed. It is not called if the command fails, and must not throw.
   */
  void afterCommit(Consumer<S> action);
}
