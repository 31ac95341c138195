package dev.converge.replica.entity;

import org.jspecify.annotations.Nullable;

/**
 * The exception of an event handler that has no case for an event. Its message has only class
 * names, so it can be logged. It has no class of its own, because the class is part of the decision
 * that sets the event aside.
 */
public final class MissingCase {
  private MissingCase() {}

  /** Creates the exception. */
  public static IllegalStateException of(Object event, @Nullable Object state) {
    return new IllegalStateException(
        "the event handler has no case for %s in the state %s; add one"
            .formatted(
                event.getClass().getName(), state == null ? "null" : state.getClass().getName()));
  }

  /** Returns whether {@link #of} has created an exception. */
  static boolean is(Throwable thrown) {
    StackTraceElement[] trace = thrown.getStackTrace();
    return trace.length > 0 && trace[0].getClassName().equals(MissingCase.class.getName());
  }
}
