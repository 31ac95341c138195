package dev.converge.node.wiring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.internal.NetworkConfig;
import dev.converge.node.config.internal.PekkoManifests;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.region.PartitionLeases;
import dev.converge.node.region.RegionMember;
import dev.converge.node.region.RegionProvider;
import dev.converge.node.storage.Incarnations;
import dev.converge.node.storage.NodeStorage;
import dev.converge.node.storage.RegionDatabases;
import dev.converge.node.storage.RestoreMark;
import dev.converge.node.storage.StoredLayout;
import dev.converge.node.types.DocumentSettings;
import dev.converge.pekko.Entities;
import dev.converge.replica.SharedResources;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.JournalBinding;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.journal.Servers;
import dev.converge.replica.lifecycle.ReplicaHome;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.memory.MemoryBudget;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.threads.ScalaStages;
import dev.converge.replica.threads.Scheduler;
import dev.converge.replica.trace.WriteTraces;
import io.opentelemetry.api.OpenTelemetry;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;

/**
 * The journals of a node's partitions, and the threads and the actor system that use them. No
 * partition is open yet.
 *
 * @param clusterJournal the persistence settings for the Pekko cluster of a plain node; empty
 *     unless all nodes share a journal
 * @param worker present if the node is a worker of a region
 */
public record StorageWiring(
    SharedResources shared,
    Incarnations incarnations,
    DocumentSettings documents,
    LocalPartitions partitions,
    ActorSystem<Void> system,
    Config clusterJournal,
    Optional<WorkerWiring> worker) {
  private static final Logger LOG = Loggers.of(ConvergeNode.class);

  /** Opens the journals of a node that hosts all its partitions. */
  static StorageWiring ofNode(
      NodeSetup setup,
      NodeFeatures features,
      NetworkConfig network,
      PartitionLayout layout,
      OpenTelemetry telemetry,
      Lifetime lifetime)
      throws StartupException {
    StoredLayout.require(setup.config(), layout);
    SharedResources shared = startShared(setup, layout, Optional.empty(), telemetry, lifetime);
    RestoreMark.requireAbsent(setup.config(), layout, shared.journals());
    Journals journals = new Journals(setup, shared.journals());
    LocalPartitions partitions =
        new LocalPartitions(
            setup.name(), layout, journals::open, lifetime.over(), lifetime.ended());
    lifetime.add("database", partitions::close);
    Config own = Entities.config(partitions.openJournals().get(0));
    Config journal = network.usesJdbcJournal() ? jdbcJournal(setup.config(), network) : own;
    ActorSystem<Void> system = startSystem(features, journal);
    if (layout.isPartitioned()) {
      RootJournal root =
          new RootJournal(setup, shared.journals(), lifetime.over(), lifetime.ended());
      lifetime.add("root journal", root::close);
      root.serve(JournalBinding.of(system.classicSystem()));
    }
    lifetime.add("node system", () -> terminate(system));
    return new StorageWiring(
        shared,
        journals.incarnations(),
        journals.documents(),
        partitions,
        system,
        // In a node's own database, an actor that moves to another node would lose its events.
        network.actorsDatabase().isPresent() ? journal : ConfigFactory.empty(),
        Optional.empty());
  }

  private static Config jdbcJournal(NodeConfig config, NetworkConfig network)
      throws StartupException {
    return RegionProvider.load("converge.actors.journal = jdbc")
        .actorJournal(actorsServer(config, network));
  }

  /** Returns the server of a plain node's JDBC journal for persistent actors. */
  public static DatabaseAddress actorsServer(NodeConfig config, NetworkConfig network) {
    DatabaseConfig database = network.actorsDatabase().orElse(config.database());
    return Servers.named(
        DatabaseAddress.postgresql(database.url(), database.user(), database.password()),
        config.name());
  }

  /** Prepares a worker, which opens a journal when the region assigns its partition. */
  static StorageWiring ofWorker(
      NodeSetup setup,
      NodeFeatures features,
      NetworkConfig network,
      PartitionLayout layout,
      OpenTelemetry telemetry,
      Lifetime lifetime)
      throws StartupException {
    RegionProvider provider = RegionProvider.load("converge.region");
    Config remoting = ActorSettings.ofWorker(setup.config(), network);
    LeaseWiring leasing = LeaseWiring.start(setup, layout, lifetime);
    Config journal =
        provider.actorJournal(Servers.named(RegionDatabases.first(setup.config()), setup.name()));
    SharedResources shared =
        startShared(setup, layout, Optional.of(leasing.leases()), telemetry, lifetime);
    Journals journals = new Journals(setup, shared.journals());
    WorkerPartitions partitions =
        leasing.createPartitions(journals::open, shared.journals(), lifetime);
    lifetime.add("database", partitions::close);
    ActorSystem<Void> system = startSystem(features, journal);
    lifetime.add("node system", () -> terminate(system));
    RegionMember member =
        leasing.createMember(
            provider, partitions, Scheduler.on(system.executionContext()), lifetime);
    boolean runsPlugins = setup.runsActorPlugins() && network.startsActors();
    WorkerWiring worker = new WorkerWiring(setup, member, remoting, journal, runsPlugins);
    return new StorageWiring(
        shared,
        journals.incarnations(),
        journals.documents(),
        partitions,
        system,
        ConfigFactory.empty(),
        Optional.of(worker));
  }

  /** Returns the actor system's threads, for short tasks. */
  public Executor executor() {
    return system.executionContext();
  }

  private static SharedResources startShared(
      NodeSetup setup,
      PartitionLayout layout,
      Optional<PartitionLeases> leases,
      OpenTelemetry telemetry,
      Lifetime lifetime) {
    NodeConfig config = setup.config();
    SharedResources shared =
        new SharedResources(
            layout,
            MemoryBudget.of(setup.config().settings()),
            leases,
            setup.wallMillis(),
            () -> new WriteTraces(telemetry, config.name(), config.tracing().showsIds()),
            lifetime.ended());
    lifetime.add("shared resources", shared::close);
    shared.journals().nameConnections(setup.name());
    return shared;
  }

  /** Starts the actor system; {@code journal} has the settings of its persistence plugins. */
  private static ActorSystem<Void> startSystem(NodeFeatures features, Config journal) {
    return ActorSystem.create(
        Behaviors.empty(),
        "node",
        BootstrapSetup.create(
                ActorSettings.ofNode(
                    features.actorSettings(), features.setup().config().settings(), journal))
            .withClassloader(PekkoManifests.only()));
  }

  private static void terminate(ActorSystem<Void> system)
      throws InterruptedException, ExecutionException, TimeoutException {
    system.terminate();
    StartedParts.await(ScalaStages.plain(system.getWhenTerminated()));
  }

  private record Journals(
      NodeConfig config,
      JournalGroup group,
      Incarnations incarnations,
      DocumentSettings documents) {
    Journals(NodeSetup setup, JournalGroup group) {
      this(
          setup.config(),
          group,
          new Incarnations(setup.wallMillis()),
          new DocumentSettings(setup.config().documents()));
    }

    ReplicaHome open(PartitionId id) {
      ReplicaHome home = NodeStorage.open(config, id, incarnations, group);
      try {
        documents.read(home.database());
      } catch (RuntimeException e) {
        home.close();
        throw e;
      }
      LOG.info("{} is starting as replica {}", config.name(), home.database().self());
      return home;
    }
  }
}
