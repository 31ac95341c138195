package dev.converge.node.cluster;

import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorSystem;

/**
 * A listener for the lifecycle of an application's clustered actor system. Only {@code
 * ReplicatedStore.listener()} returns one; a node calls none.
 */
public interface ClusterListener {
  /** Signals a running system that has not begun to join. */
  void systemStarted(ActorSystem system);

  /**
   * Signals that the system is about to terminate.
   *
   * @return a stage that completes when the system may terminate
   */
  CompletionStage<Void> systemStopping(ActorSystem system);

  /** Signals that members, their status or their reachability have changed. Must not block. */
  default void viewChanged(ClusterView view) {}
}
