package dev.converge.engine.fold;

/**
 * A definition from which an {@link EntityModel} can be derived, such as an entity type.
 *
 * @param <S> the state type
 * @param <E> the event type
 */
public interface ModelSource<S, E> {
  /** Returns the model of an entity with the id {@code example}. */
  EntityModel<S, E> model();
}
