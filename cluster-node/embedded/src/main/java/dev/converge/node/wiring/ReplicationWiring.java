package dev.converge.node.wiring;

import dev.converge.node.cluster.internal.LinkAddresses;
import dev.converge.node.config.internal.NetworkConfig;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.NodeClock;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.batch.Batch;
import dev.converge.replica.Partitions;
import dev.converge.replica.connection.ConnectionSettings;
import dev.converge.replica.connection.PeerConnections;
import dev.converge.replica.entity.EntityResources;
import dev.converge.replica.entity.command.WaitingLimit;
import dev.converge.replica.threads.ThreadScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;

/**
 * The connections to a node's peers, and the replicas of its partitions with their entities.
 *
 * @param clock the store's clock, which a single partition shares
 */
public record ReplicationWiring(PeerConnections connections, NodeClock clock, Entities entities) {

  private static final Duration WITNESS_INTERVAL = Duration.ofSeconds(1);

  private record Routes(Entities all) implements EntityResources.Router {
    @Override
    public <C, E, S> EntityRef<C, E, S> get(EntityType<C, E, S> type, String id) {
      return all.get(type, id);
    }

    @Override
    public CompletionStage<Batch.Result> run(Batch batch, RunOptions options) {
      return all.run(batch, options);
    }
  }

  /** Starts the replicas. A worker's start later, as their partitions are assigned. */
  static ReplicationWiring start(
      NodeSetup setup,
      NetworkConfig network,
      StorageWiring storage,
      TypeWiring types,
      RunState run,
      NodeFeatures features,
      Lifetime lifetime)
      throws StartupException {
    LocalPartitions partitions = storage.partitions();
    NodeClock clock = new NodeClock(setup.wallMillis());
    ConnectionSettings link = LinkAddresses.settings(setup.config(), network);
    PeerConnections connections =
        LinkWiring.connect(setup, storage.system(), partitions, link, lifetime.parts());
    Optional<Entities> routed = routed(setup, storage, types.all());
    if (routed.isPresent()) {
      Entities all = routed.get();
      storage.shared().entities().routeBy(new Routes(all), partitions.layout());
      lifetime.add("entity routing", () -> StartedParts.await(all.stop()));
    }
    BiPredicate<String, Long> release = features.beforePartitions(storage, types, clock);
    // The wall clock may have been set back since the last run.
    partitions.onOpen(partition -> clock.observe(partition.database().promise().time()));
    lifetime.add("partitions", partitions::stop);
    partitions.start(
        new HostContext(
            setup,
            storage.system(),
            connections,
            storage.shared(),
            types.all(),
            storage.documents(),
            clock,
            // A worker's partitions only move to another worker.
            () -> setup.region().isEmpty() && run.isLeaving ? run.departureLeft() : Duration.ZERO,
            release));
    // A thread of its own, because a shared directory can stall.
    ThreadScheduler thread = new ThreadScheduler("converge-witness", 1, lifetime.ended());
    lifetime.add("commit witnesses", thread::shutdown);
    thread.repeat(
        WITNESS_INTERVAL,
        WITNESS_INTERVAL,
        () -> partitions.open().forEach(it -> ((PartitionHost) it).recordCommits()));
    Entities entities = routed.orElseGet(() -> partitions.get(0).entities());
    return new ReplicationWiring(connections, clock, entities);
  }

  /** Returns the entities of all partitions; empty if a single local one has them all. */
  private static Optional<Entities> routed(
      NodeSetup setup, StorageWiring storage, List<EntityType<?, ?, ?>> types)
      throws StartupException {
    Partitions partitions = storage.partitions();
    if (partitions.region().isEmpty()) {
      return partitions.layout().isPartitioned()
          ? Optional.of(Entities.across(partitions, types))
          : Optional.empty();
    }
    try {
      return Optional.of(
          Entities.ofRegion(
              partitions,
              types,
              setup.config().entities().askTimeout(),
              WaitingLimit.of(setup.config().settings()),
              setup.wallMillis(),
              storage.executor()));
    } catch (IllegalArgumentException e) {
      throw new StartupException(setup.config().name() + " cannot start: " + e.getMessage(), e);
    }
  }
}
