package dev.converge.replica.entity;

import dev.converge.replica.entity.command.BatchCommand;
import dev.converge.replica.entity.command.LiveEntity;
import java.util.function.Consumer;

/**
 * An entity that its actor has handed to a {@link BatchCoordinator} or a {@link Loan}. The actor
 * does not touch it until it receives {@link EntityMsg.Stored} or {@link EntityMsg.Released}, so
 * the holder may use it on any thread.
 *
 * @param commit collects the events and the response, which the actor sends after the commit
 */
record HeldEntity<C, E, S>(
    LiveEntity<C, E, S> live, WorkBatch<C, E, S> commit, Consumer<EntityMsg> actor) {
  /** Binds a write to this entity. */
  @SuppressWarnings("unchecked") // the typed EntityRef made the message
  BatchCommand<S, E> command(EntityMsg.Write write) {
    if (write instanceof EntityMsg.Recover it) {
      return BatchCommand.recovering(live, it.former(), it.name(), it.past());
    }
    return BatchCommand.running(live, (C) ((EntityMsg.Run) write).command(), write.request());
  }

  /** Returns the entity to its actor without events. */
  void release() {
    actor.accept(new EntityMsg.Released(null));
  }
}
