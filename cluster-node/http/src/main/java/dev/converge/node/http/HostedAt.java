package dev.converge.node.http;

import dev.converge.replica.partition.PartitionLayout;

/** Selects the partition at whose host a route runs in a region. Other nodes ignore it. */
@FunctionalInterface
public interface HostedAt {
  /** The result for a request that the receiving worker serves itself. */
  int HERE = -1;

  /** Returns the partition of a request, or {@link #HERE}; may throw a {@link Problem}. */
  int partition(Call call);

  /** Returns whether the request may be sent again after its host was lost. */
  default boolean isRepeatable(Call call) {
    return call.request().method().equals("GET") || IdempotencyKey.of(call).isPresent();
  }

  /** Selects the partition of the entity that the path's {@code {id}} names. */
  static HostedAt entity(PartitionLayout layout) {
    return call -> layout.partitionOf(call.path().getOrDefault("id", ""));
  }
}
