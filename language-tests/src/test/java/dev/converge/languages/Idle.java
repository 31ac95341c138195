package dev.converge.languages;

import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.Effect;
import dev.converge.pekko.ReplicatedEntity;

/** An entity that only declares its classes. */
abstract class Idle<C, E, S> extends ReplicatedEntity<C, E, S> {
  @Override
  public S emptyState() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Effect<E> onCommand(S state, C command) {
    return Effect.none();
  }

  @Override
  public S onEvent(S state, E event, EventContext context) {
    return state;
  }
}
