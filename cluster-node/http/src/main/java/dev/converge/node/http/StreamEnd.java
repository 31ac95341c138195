package dev.converge.node.http;

import dev.converge.replica.threads.ScalaStages;
import java.util.concurrent.CompletionStage;

/** The clean-up at the end of a stream. */
public final class StreamEnd {
  private StreamEnd() {}

  /** Runs {@code action}, which must not block, on the thread that ends the stream. */
  public static void then(CompletionStage<?> ended, Runnable action) {
    ScalaStages.plain(ended).whenComplete((_, _) -> action.run());
  }
}
