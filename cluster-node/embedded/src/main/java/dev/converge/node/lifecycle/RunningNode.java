package dev.converge.node.lifecycle;

import java.util.concurrent.CompletionStage;

/** A handle to a started node. Thread-safe. */
public interface RunningNode {
  /**
   * Stops the node gracefully: it stops accepting requests, completes those in flight, leaves the
   * cluster, closes the database and unlocks the data directory. Blocks until the node has stopped;
   * the caller is responsible for any timeout. Further calls wait for the same shutdown. This
   * method is called from a shutdown hook, so it must not wait for another hook.
   */
  void stop();

  /**
   * Returns a stage that completes when the node has stopped. If the node failed, the stage
   * completes exceptionally with the cause.
   */
  CompletionStage<Void> terminated();
}
