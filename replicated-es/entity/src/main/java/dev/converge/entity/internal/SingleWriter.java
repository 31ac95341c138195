package dev.converge.entity.internal;

import dev.converge.engine.conflict.Resolvers;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;

/** An entity whose class was written for one writer. */
public interface SingleWriter {
  /** An entity that stands for another. */
  interface Wrapper {
    /** Returns the other entity. */
    ReplicatedEntity<?, ?, ?> wrapped();
  }

  /** Returns a type that has such an entity in a form that {@link #requireChoice} recognizes. */
  static <C, E, S> EntityType<C, E, S> marked(
      EntityType<C, E, S> type, ReplicatedEntity<?, ?, ?> entity) {
    boolean assumesOneWriter =
        (entity instanceof Wrapper wrapper ? wrapper.wrapped() : entity) instanceof SingleWriter
            && type.options().writers() == TypeOptions.Writers.UNDECLARED
            && (Object) entity.conflicts() == Resolvers.none()
            && !entity.commutes();
    return assumesOneWriter
        ? type.with(type.options().withWriters(TypeOptions.Writers.MISSING))
        : type;
  }

  /** Refuses a {@linkplain #marked marked} type that has not chosen how its writers behave. */
  static void requireChoice(EntityType<?, ?, ?> type) {
    if (type.options().writers() == TypeOptions.Writers.MISSING) {
      throw new IllegalArgumentException(
          ("the class of entity type '" + type.name() + "' extends EventSourcedBehavior, which")
              + " assumes one writer, but two nodes can accept commands that exclude each other,"
              + " such as two withdrawals of one balance. Add linearizable() to the type to run"
              + " its commands one at a time; they then fail at a node that cannot reach a"
              + " majority. Or add concurrentWriters() to let every node accept commands by"
              + " itself; the event handler must then accept every event in every state");
    }
  }
}
