package dev.converge.node.store.internal.region;

import dev.converge.node.store.DistributedData;
import dev.converge.replica.logging.Loggers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.slf4j.Logger;

/**
 * A subscription on a worker to a key or a prefix. The {@link SubscriptionFollower} of each of its
 * partitions feeds it.
 */
final class RegionSubscription implements DistributedData.Subscription {
  private static final Logger LOG = Loggers.of(RegionSubscription.class);

  /** The key, or the prefix. */
  final String name;

  final boolean isPrefix;

  private final Consumer<DistributedData.Change> listener;
  private final IntConsumer present;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  // Guarded by this:
  private int unlisted;
  private int keys;

  /** Creates a subscription to a key. */
  RegionSubscription(String key, Consumer<DistributedData.Change> listener) {
    this(key, 0, listener, _ -> {});
  }

  /** Creates a subscription to a prefix, whose keys are in so many partitions. */
  RegionSubscription(
      String name, int partitions, Consumer<DistributedData.Change> listener, IntConsumer present) {
    this.name = name;
    this.isPrefix = partitions > 0;
    this.unlisted = partitions;
    this.listener = listener;
    this.present = present;
  }

  void deliver(DistributedData.Change change) {
    call(() -> listener.accept(change));
  }

  /** Records that a partition has reported its initial keys. */
  synchronized void listed(int count) {
    keys += count;
    if (--unlisted == 0) {
      int all = keys;
      call(() -> present.accept(all));
    }
  }

  /** Calls a listener, which stays subscribed whatever it throws. */
  private synchronized void call(Runnable listening) {
    if (!ended.isDone()) {
      try {
        listening.run();
      } catch (Throwable e) {
        LOG.error("A change listener of '{}' failed.", name, e);
      }
    }
  }

  @Override
  public void close() {
    ended.complete(null);
  }

  @Override
  public CompletionStage<Void> ended() {
    return ended.minimalCompletionStage();
  }
}
