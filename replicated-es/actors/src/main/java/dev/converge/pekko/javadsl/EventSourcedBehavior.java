package dev.converge.pekko.javadsl;

import dev.converge.entity.internal.SingleWriter;
import java.util.Optional;
import org.apache.pekko.actor.typed.BackoffSupervisorStrategy;

/**
 * The base of a class that was written for Pekko's unreplicated {@code EventSourcedBehavior}. Here
 * it is replicated, so two nodes can accept commands that exclude each other. Either make its type
 * {@linkplain dev.converge.pekko.EntityType#linearizable linearizable}, or let its event handler
 * accept every event in every state and declare {@link
 * dev.converge.pekko.EntityType#concurrentWriters}. Nodes and test kits refuse a type that does
 * neither.
 *
 * @param <C> the command type
 * @param <E> the event type
 * @param <S> the state type
 */
public abstract class EventSourcedBehavior<C, E, S> extends ReplicatedEventSourcedBehavior<C, E, S>
    implements SingleWriter {
  /** Creates an instance whose actor stops if the journal fails. */
  protected EventSourcedBehavior(PersistenceId persistenceId) {
    super(persistenceId);
  }

  /** Creates an instance whose actor restarts if the journal fails. */
  protected EventSourcedBehavior(
      PersistenceId persistenceId, BackoffSupervisorStrategy onPersistFailure) {
    super(new ReplicationContext(persistenceId, null), Optional.of(onPersistFailure));
  }
}
