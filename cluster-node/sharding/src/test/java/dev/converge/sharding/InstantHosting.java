package dev.converge.sharding;

import dev.converge.node.region.Hosting;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** Partitions without a database, which open and close at once. */
final class InstantHosting implements Hosting {
  final Set<Integer> open = ConcurrentHashMap.newKeySet();

  @Override
  public void assign(int partition) {
    open.add(partition);
  }

  @Override
  public CompletionStage<Void> revoke(int partition) {
    open.remove(partition);
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public boolean isServing(int partition) {
    return open.contains(partition);
  }
}
