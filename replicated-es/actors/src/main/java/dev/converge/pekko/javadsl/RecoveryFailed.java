package dev.converge.pekko.javadsl;

import org.apache.pekko.actor.typed.Signal;

/** The signal that an actor cannot start, for example because its entity is erased or damaged. */
public record RecoveryFailed(Throwable failure) implements Signal {
  /** Returns the cause. */
  public Throwable getFailure() {
    return failure;
  }
}
