package dev.converge.replica.entity.command;

import dev.converge.pekko.EntityRef;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** A reference whose writes can be put under a {@link CommandGuard}. */
public interface Guardable<C, E, S> extends EntityRef<C, E, S> {
  /**
   * Returns a reference to the same entity whose commands and decisions are guarded.
   *
   * @param guards is called for each write, once this node has the events that its author has seen
   */
  EntityRef<C, E, S> guardedBy(Supplier<CompletionStage<CommandGuard<S>>> guards);

  /**
   * Calls {@link #guardedBy} on a reference.
   *
   * @throws IllegalArgumentException if the reference does not support guards
   */
  static <C, E, S> EntityRef<C, E, S> guard(
      EntityRef<C, E, S> ref, Supplier<CompletionStage<CommandGuard<S>>> guards) {
    if (ref instanceof Guardable<C, E, S> guardable) {
      return guardable.guardedBy(guards);
    }
    throw new IllegalArgumentException(ref.getClass().getName() + " does not support guards");
  }
}
