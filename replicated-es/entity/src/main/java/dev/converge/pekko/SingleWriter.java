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
  static <C, E, S> Optional<String> warning(
      EntityType<C, E, S> type, ReplicatedEntity<C, E, S> entity) {
    boolean assumesOneWriter =
        (entity instanceof Wrapper wrapper ? wrapper.wrapped() : entity) instanceof SingleWriter
            && Revision.of(type.factory()).behavior().writers() == Revision.Writers.UNDECLARED
            && entity.conflicts() == Resolvers.<S, E>none()
            && !entity.commutes();
    return assumesOneWriter
        ? Optional.of(
            "its class extends EventSourcedBehavior, which assumes one"
                + " writer, but two nodes can accept commands that exclude each other; add"
                + " linearizable() to the type, or concurrentWriters() if its event handler accepts"
                + " every event in every state")
        : Optional.empty();
  }
}
