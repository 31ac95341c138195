package dev.converge.pekko.entity.command;

import dev.converge.pekko.EntityRef;
import java.util.concurrent.CompletionStage;

/** A reference whose plain commands may overtake each other, with a way to keep their order. */
public interface OrderedRef<C> {
  /** Runs a command after those that were passed earlier, and delivers its replies. */
  CompletionStage<?> runInOrder(C command);

  /** Runs a command in order through any reference; one to a local entity keeps it anyway. */
  @SuppressWarnings("unchecked") // both interfaces are for the same entity
  static <C> CompletionStage<?> run(EntityRef<C, ?, ?> ref, C command) {
    return ref instanceof OrderedRef<?> ordered
        ? ((OrderedRef<C>) ordered).runInOrder(command)
        : ref.run(command);
  }
}
