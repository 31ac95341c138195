package dev.converge.replica.entity.command;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A command that is accepted, but has not changed the entity. It can be dropped without a trace, or
 * {@linkplain EventCreator#apply applied} as long as the entity has not changed.
 */
sealed interface PreparedCommand<S, E> {
  /**
   * A command without new events.
   *
   * @param written the events of the request that it duplicates, if any
   */
  record Unchanged<S, E>(List<Dot> written, @Nullable Consumer<S> sideEffects)
      implements PreparedCommand<S, E> {}

  /**
   * A command with new events.
   *
   * @param author null if the request has no context
   * @param seen the context in which the command was decided; null for all events
   * @param resolvedCheck the check of the state after conflicts are resolved, if one is needed
   */
  record Persist<S, E>(
      CommandRequest request,
      PreparedEvents<E> events,
      @Nullable AuthorView<S, E> author,
      @Nullable CausalContext seen,
      CommandGuard.@Nullable Check<S> resolvedCheck,
      @Nullable Consumer<S> sideEffects)
      implements PreparedCommand<S, E> {}
}
