package dev.converge.node.sync.session;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * The response to a session's latest batch of writes, which states should not overtake. Lock-free.
 */
public final class LastBatch {
  /** The longest that a batch holds back states. */
  public static final long WAIT_MILLIS = 250;

  private volatile CompletableFuture<Void> responded = CompletableFuture.allOf();

  /** Records a new batch, with the future that completes when its response has been sent. */
  public void begin(CompletableFuture<Void> response) {
    responded = response;
  }

  public boolean hasResponded() {
    return responded.isDone();
  }

  /** Completes when the batch's response has been sent, or after a short timeout. */
  public CompletionStage<Void> afterResponse() {
    return responded.copy().completeOnTimeout(null, WAIT_MILLIS, TimeUnit.MILLISECONDS);
  }
}
