package dev.converge.pekko;

import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.fold.UserCode;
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
    boolean assumesOneWriter;
    try {
      ReplicatedEntity<C, E, S> entity = type.factory().apply("example");
      assumesOneWriter =
          (entity instanceof Wrapper wrapper ? wrapper.wrapped() : entity) instanceof SingleWriter
              && entity.conflicts() == Resolvers.<S, E>none()
              && !entity.commutes();
    } catch (Throwable e) {
      UserCode.rethrowIfFatal(e);
      // A factory may accept only certain ids, and one broken type must not stop the node.
      return Optional.empty();
    }
    return assumesOneWriter
        ? Optional.of(
            ("entity type '" + type.name() + "' extends EventSourcedBehavior, which assumes one")
                + " writer, but two nodes can accept commands that exclude each other; add"
                + " linearizable() to the type, or concurrentWriters() if its event handler accepts"
                + " every event in every state")
        : Optional.empty();
  }
}
