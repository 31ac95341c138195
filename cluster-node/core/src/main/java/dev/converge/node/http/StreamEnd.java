package dev.converge.node.http;

import java.util.concurrent.CompletionStage;

/** The clean-up at the end of a stream. */
public final class StreamEnd {
  private StreamEnd() {}

  /**
   * Runs {@code action}, which must not block, on the thread that ends the stream. A stage of
   * Scala's would hand it to the JDK's pool, which on two processors starts a thread for each task:
   * thousands when a fleet disconnects.
   */
  public static void then(CompletionStage<?> ended, Runnable action) {
    ended.whenCompleteAsync((done, error) -> action.run(), Runnable::run);
  }
}
