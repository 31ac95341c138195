package dev.converge.node.ddata;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.node.store.internal.binding.EntitiesBinding;
import dev.converge.node.store.internal.binding.EntitiesBinding.Node;
import dev.converge.pekko.NodeClock;
import dev.converge.replica.clock.MachineClock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A stand-in for the writer of an update, which the store chooses when it applies the update. It
 * gives registers their time. Thread-safe.
 */
public final class SelfUniqueAddress {
  private final EntitiesBinding binding;
  private final NodeClock withoutNode = new NodeClock(MachineClock.SYSTEM);

  SelfUniqueAddress(EntitiesBinding binding) {
    this.binding = binding;
  }

  /** Reads the node's clock, which also times the writes over HTTP. Never waits for a node. */
  HybridTimestamp now() {
    CompletionStage<Node> bound = binding.node();
    CompletableFuture<Node> node = bound == null ? null : bound.toCompletableFuture();
    return node != null && node.isDone() && !node.isCompletedExceptionally()
        ? node.join().clock().nowForWrite()
        : withoutNode.nowForWrite();
  }
}
