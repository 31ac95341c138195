package dev.converge.node.cluster.internal;

import dev.converge.node.cluster.Faults;
import dev.converge.node.config.NodeConfig;
import dev.converge.replica.Partitions;
import dev.converge.replica.remote.Region;
import dev.converge.replica.requests.NodeRequests;
import dev.converge.replica.threads.Scheduler;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * What a process knows of its peers beyond its own partitions. A node hosts them all, so it needs
 * nobody; a worker shares its knowledge with the others through {@link RegionCluster}. Thread-safe.
 */
public sealed class ClusterPlacement permits RegionCluster {
  final NodeConfig config;
  final Partitions partitions;

  ClusterPlacement(NodeConfig config, Partitions partitions) {
    this.config = config;
    this.partitions = partitions;
  }

  /** Returns the placement on a node that hosts all its partitions. */
  public static ClusterPlacement local(NodeConfig config, Partitions partitions) {
    return new ClusterPlacement(config, partitions);
  }

  /** Returns the placement on a worker that hosts these partitions. */
  public static ClusterPlacement inRegion(NodeConfig config, Partitions partitions, Region region) {
    return new RegionCluster(config, partitions, region);
  }

  /** Begins to share the membership, the faults and the peers' addresses with other workers. */
  void share(Faults faults, Supplier<String> addresses, Scheduler timer) {}

  NodeMembership membership() {
    return new NodeMembership(config.name(), partitions);
  }

  /** Returns the peers of any open partition, and on a worker also the configured ones. */
  Set<String> peers() {
    return new NodeRequests(partitions).known();
  }

  /** Returns the lines of the addresses that reachable workers share. */
  Stream<String> sharedAddresses() {
    return Stream.empty();
  }

  /** Returns whether a peer's configured address serves only to find it. */
  boolean isContact(NodeConfig.Peer configured) {
    return false;
  }

  /** Gives addresses, by node, to a partition that is not open here; returns whether it did. */
  CompletionStage<Boolean> introduceAtHost(int partition, Map<String, String> addresses) {
    return CompletableFuture.completedFuture(false);
  }
}
