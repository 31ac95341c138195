package dev.converge.node.sync.gateway;

import dev.converge.node.load.CallerScheduler;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.partition.GatewayPartition;
import dev.converge.node.sync.registry.DeviceRecord;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.replica.partition.PartitionLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/** A gateway's node, made of simulated partitions that can close and reopen. */
final class SimulatedHost implements GatewayNode {
  final List<SimulatedNode> partitions;

  private final PartitionLayout layout;
  private final Set<Integer> closed = new TreeSet<>();

  /** Opens these partitions, which are in the order of their numbers. */
  SimulatedHost(List<SimulatedNode> partitions) {
    this.partitions = partitions;
    this.layout = new PartitionLayout(partitions.size(), partitions.size() == 1 ? 0 : 1);
    partitions.forEach(SimulatedNode::restart);
  }

  /**
   * Creates a node without data.
   *
   * @param replicas those of each partition in the cluster; this node's join them
   */
  static SimulatedHost of(
      String name,
      PartitionLayout layout,
      LongSupplier time,
      Map<Integer, List<SimulatedNode>> replicas) {
    List<SimulatedNode> partitions = new ArrayList<>();
    for (int number = 0; number < layout.count(); number++) {
      List<SimulatedNode> all = replicas.computeIfAbsent(number, first -> new ArrayList<>());
      partitions.add(new SimulatedNode(name, layout.id(number), time, all));
    }
    return new SimulatedHost(partitions);
  }

  String name() {
    return partitions.get(0).name();
  }

  SimulatedNode partitionOf(String id) {
    return partitions.get(layout.partitionOf(id));
  }

  void close(int number) {
    closed.add(number);
  }

  void reopenAll(Gateway gateway) {
    for (Integer number : List.copyOf(closed)) {
      partitions.get(number).restart();
      gateway.opening(number);
      closed.remove(number);
    }
  }

  /** Replicates the partitions that are open at both nodes. */
  void pull(SimulatedHost other, int most) {
    for (int number = 0; number < partitions.size(); number++) {
      if (!closed.contains(number) && !other.closed.contains(number)) {
        partitions.get(number).pull(other.partitions.get(number), most);
      }
    }
  }

  @Override
  public PartitionLayout layout() {
    return layout;
  }

  @Override
  public Optional<GatewayPartition> find(int number) {
    return closed.contains(number) ? Optional.empty() : Optional.of(partitions.get(number));
  }

  @Override
  public PartitionUnavailableException unavailable(int number) {
    return new PartitionUnavailableException(number, "the test has closed it");
  }

  @Override
  public long now() {
    long latest = partitions.stream().mapToLong(SimulatedNode::now).max().orElseThrow();
    if (layout.isPartitioned()) {
      partitions.forEach(partition -> partition.observe(latest));
    }
    return latest;
  }

  /** Measured CPU time must not move a simulation's work to another thread. */
  @Override
  public CallerScheduler newTurns() {
    return new CallerScheduler(executor(), executor());
  }

  @Override
  public CompletionStage<DeviceRecord> device(String name) {
    int number = layout.partitionOf(name);
    return closed.contains(number)
        ? CompletableFuture.failedFuture(unavailable(number))
        : CompletableFuture.completedFuture(DeviceRecord.UNKNOWN);
  }
}
