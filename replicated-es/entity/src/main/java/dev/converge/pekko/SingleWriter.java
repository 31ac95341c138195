package dev.converge.pekko;

import dev.converge.engine.conflict.Resolvers;
import java.util.Optional;

/** An entity whose class was written for one writer. Not part of the API. */
public interface SingleWriter {
  /** An entity that stands for another. */
  interface Wrapper {
    /** Returns the other entity. */
    ReplicatedEntity<?, ?, ?> wrapped();
  }

  /** Returns the warning for a type with such an entity that has made no choice about that. */
  static <C, E, S> Optional<String> warning(EntityType<C, E, S> type) {
    if (Revision.of(type.factory()).behavior().writers() != Revision.Writers.UNDECLARED) {
      return Optional.empty();
    }
    ReplicatedEntity<C, E, S> entity;
    try {
      entity = type.factory().apply("example");
    } catch (RuntimeException e) {
      return Optional.empty(); // a factory may accept only certain ids
    }
    return (entity instanceof Wrapper wrapper ? wrapper.wrapped() : entity) instanceof SingleWriter
            && entity.conflicts() == Resolvers.<S, E>none()
            && !entity.commutes()
        ? Optional.of(
            ("entity type '" + type.name() + "' extends EventSourcedBehavior, which assumes one")
                + " writer, but two nodes can accept commands that exclude each other; add"
                + " linearizable() to the type, or concurrentWriters() if its event handler accepts"
                + " every event in every state")
        : Optional.empty();
  }
}
