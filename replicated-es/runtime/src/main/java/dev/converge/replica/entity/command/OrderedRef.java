package dev.converge.replica.entity.command;

import dev.converge.pekko.EntityRef;
import java.util.concurrent.CompletionStage;

/** A reference for senders that do not wait for one command before they send the next. */
public interface OrderedRef<C> {
  /** Runs a command after those that were passed earlier, and delivers its replies. */
  CompletionStage<?> runInOrder(C command);

  /** Runs a command through any reference, in order if the reference supports that. */
  @SuppressWarnings("unchecked") // both interfaces are for the same entity
  static <C> CompletionStage<?> run(EntityRef<C, ?, ?> ref, C command) {
    return ref instanceof OrderedRef<?> ordered
        ? ((OrderedRef<C>) ordered).runInOrder(command)
        : ref.run(command);
  }
}
