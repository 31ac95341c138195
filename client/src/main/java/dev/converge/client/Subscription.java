package dev.converge.client;

import java.util.concurrent.CompletionStage;

/** A subscription to changes or events. It reconnects and fails over automatically until closed. */
public interface Subscription extends AutoCloseable {
  /**
   * Returns a stage that completes when the subscription is closed. The stage fails with a {@link
   * ProblemException} if a node rejects the subscription permanently, for example with status 410
   * if events after the cursor have been removed from the journal.
   */
  CompletionStage<Void> ended();

  /** Closes the subscription. A listener call in progress may still complete. Idempotent. */
  @Override
  void close();
}
