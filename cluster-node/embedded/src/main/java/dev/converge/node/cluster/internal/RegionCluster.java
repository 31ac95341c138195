package dev.converge.node.cluster.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.cluster.Faults;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.json.Json;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.remote.Empty;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
import dev.converge.replica.threads.Scheduler;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What the workers of a region tell each other about its peers. Thread-safe. */
final class RegionCluster extends ClusterPlacement {
  private static final String ADDRESSES = "peer-addresses";
  private static final Duration FAULTS_PAUSE = Duration.ofMillis(100);

  /** Takes an object with the addresses by node. */
  private static final Service<JsonNode, Empty> INTRODUCE =
      Service.of("introduce/1", Delivery.REPEATABLE, ReplicaCalls.JSON, Wire.EMPTY);

  private final Region region;

  RegionCluster(NodeConfig config, Partitions partitions, Region region) {
    super(config, partitions);
    this.region = region;
  }

  @Override
  void share(Faults faults, Supplier<String> addresses, Scheduler timer) {
    region.publish(ADDRESSES, addresses);
    INTRODUCE.serve(region, this::introduceHere);
    NodeMembership.publish(region, partitions);
    if (config.faultsEnabled()) {
      timer.repeat(Duration.ZERO, FAULTS_PAUSE, faults.shareWith(region)::catchUp);
    }
  }

  @Override
  NodeMembership membership() {
    return NodeMembership.inRegion(region, partitions);
  }

  @Override
  Set<String> peers() {
    Set<String> names = new TreeSet<>(membership().known());
    config.peers().forEach(peer -> names.add(peer.name()));
    return names;
  }

  @Override
  Stream<String> sharedAddresses() {
    return region.workers().stream()
        .filter(Region.WorkerState::isReachable)
        .flatMap(worker -> worker.facts().getOrDefault(ADDRESSES, "").lines());
  }

  @Override
  boolean isContact(NodeConfig.Peer configured) {
    return !PeerHttp.isServedBy(configured);
  }

  @Override
  CompletionStage<Boolean> introduceAtHost(int partition, Map<String, String> addresses) {
    ObjectNode request = Json.object();
    addresses.forEach(request::put);
    return INTRODUCE.call(region, partition, request).thenApply(_ -> true);
  }

  private CompletionStage<Empty> introduceHere(Region.Request call, JsonNode addresses) {
    Partition partition = partitions.get(call.partition());
    addresses
        .properties()
        .forEach(
            entry -> Introduction.introduce(partition, entry.getKey(), entry.getValue().asText()));
    return CompletableFuture.completedFuture(Empty.VALUE);
  }
}
