package dev.converge.pekko.javadsl;

import org.apache.pekko.actor.typed.Signal;

/** The signal that an actor has its entity's state. It precedes the commands after each start. */
public final class RecoveryCompleted implements Signal {
  private static final RecoveryCompleted INSTANCE = new RecoveryCompleted();

  private RecoveryCompleted() {}

  /** Returns the signal. */
  public static RecoveryCompleted instance() {
    return INSTANCE;
  }
}
