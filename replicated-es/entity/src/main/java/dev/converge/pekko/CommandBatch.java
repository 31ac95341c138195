package dev.converge.pekko;

import dev.converge.crdt.internal.InternalApi;
import java.util.List;

/**
 * A batch that a reaction can {@linkplain ReactionContext#run(String, CommandBatch) run}. Use
 * {@code dev.converge.pekko.batch.Batch}; do not implement this interface.
 *
 * @param <R> the class of its result
 */
public interface CommandBatch<R> {
  /** One command of a batch. */
  interface Member<C, S> {
    /** Returns its position in the batch, from 0. */
    int index();

    /** Returns the type of its entity. */
    EntityType<C, ?, S> type();

    /** Returns the id of its entity. */
    String id();

    /** Returns the command. */
    C command();
  }

  /** Returns the commands, in order. */
  List<? extends Member<?, ?>> parts();

  @InternalApi
  R resultOf(List<EntityAnswer<?>> answers);

  @InternalApi
  CommandRefusedException refusalOf(Member<?, ?> part, RuntimeException cause);
}
