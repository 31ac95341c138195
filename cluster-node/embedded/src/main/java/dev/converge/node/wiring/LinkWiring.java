package dev.converge.node.wiring;

import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.internal.RegionSettings;
import dev.converge.replica.Partitions;
import dev.converge.replica.connection.ConnectionSettings;
import dev.converge.replica.connection.PeerConnections;
import dev.converge.replica.remote.Region;
import dev.converge.replica.requests.NodeRequests;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorSystem;

/** The parts of a node that depend on whether its peers see a single node or a region. */
final class LinkWiring {
  private LinkWiring() {}

  /**
   * Opens the connections to the configured peers, and adds them to {@code parts}. On a worker,
   * {@link Partitions#region} must be present already.
   */
  static PeerConnections connect(
      NodeSetup setup,
      ActorSystem<Void> system,
      Partitions partitions,
      ConnectionSettings settings,
      StartedParts parts) {
    NodeConfig config = setup.config();
    Optional<Region> region = partitions.region();
    PeerConnections connections =
        region.isEmpty()
            ? PeerConnections.create(
                system.classicSystem(), config.name(), settings, partitions.layout())
            : PeerConnections.ofWorker(
                system.classicSystem(),
                region.get(),
                settings,
                partitions.layout(),
                contacts(setup.region().orElseThrow()));
    parts.add("peer connections", connections::close);
    if (setup.hasHttp() || !config.peers().isEmpty() || region.isPresent()) {
      connections.listen();
    }
    config.peers().forEach(peer -> connections.expect(peer.name(), peer.remote().toString()));
    if (region.isEmpty()) {
      PeerHostsFile hosts = new PeerHostsFile(config.dataDir());
      hosts.take(setup.wallMillis().getAsLong()).forEach(connections::seenAt);
      parts.add(
          "peer hosts", () -> hosts.save(connections.hosts(), setup.wallMillis().getAsLong()));
    }
    return connections;
  }

  private static Map<String, List<String>> contacts(RegionSettings region) {
    Map<String, List<String>> contacts = new HashMap<>();
    region
        .contacts()
        .forEach((name, all) -> contacts.put(name, all.stream().map(Object::toString).toList()));
    return contacts;
  }

  /** Returns the wait for a first peer. A worker skips it, because its store is durable. */
  static Readiness readiness(
      NodeConfig config, Partitions partitions, BooleanSupplier hasMetPeers) {
    NodeRequests requests = new NodeRequests(partitions);
    return new Readiness(
        !config.peers().isEmpty() && partitions.region().isEmpty(),
        () -> requests.peers().isEmpty(),
        hasMetPeers,
        () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
  }

  /** Returns the wait for unreplicated writes, which a worker leaves to a remaining one. */
  static PendingWrites pendingWrites(NodeConfig config, Partitions partitions) {
    return new PendingWrites(
        config.name(),
        () ->
            partitions.region().filter(LinkWiring::hasSuccessor).isPresent()
                ? List.of()
                : partitions.open().stream().map(PendingWrites.Log::of).toList());
  }

  private static boolean hasSuccessor(Region region) {
    return region.workers().stream()
        .filter(worker -> !worker.name().equals(region.worker()))
        .anyMatch(worker -> worker.isReachable() && worker.status().equals("Up"));
  }
}
