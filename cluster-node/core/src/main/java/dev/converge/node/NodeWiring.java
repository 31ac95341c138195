package dev.converge.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.backup.NodeBackup;
import dev.converge.node.cluster.ClusterRuntime;
import dev.converge.node.cluster.LinkAddresses;
import dev.converge.node.cluster.ReleaseWatch;
import dev.converge.node.cluster.ReplicaCalls;
import dev.converge.node.config.AccessSettings;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.NetworkConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.PartitionSettings;
import dev.converge.node.config.RetirementSettings;
import dev.converge.node.entity.CrdtTypes;
import dev.converge.node.entity.DocumentSettings;
import dev.converge.node.entity.HostedType;
import dev.converge.node.entity.Plugins;
import dev.converge.node.entity.ReadyMadeTypes;
import dev.converge.node.files.FileService;
import dev.converge.node.health.Cause;
import dev.converge.node.health.Health;
import dev.converge.node.health.HealthMonitor;
import dev.converge.node.http.Exposure;
import dev.converge.node.http.HttpApi;
import dev.converge.node.http.RouteGroup;
import dev.converge.node.http.admin.AdminApi;
import dev.converge.node.http.edge.EdgeApi;
import dev.converge.node.http.entity.EntityApi;
import dev.converge.node.http.files.FileApi;
import dev.converge.node.http.store.StoreApi;
import dev.converge.node.http.stream.StreamApi;
import dev.converge.node.index.IndexService;
import dev.converge.node.index.Indexes;
import dev.converge.node.lifecycle.DataFolderLock;
import dev.converge.node.lifecycle.OptionalLibrary;
import dev.converge.node.lifecycle.PekkoManifests;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.metrics.NodeMetrics;
import dev.converge.node.metrics.NodeState;
import dev.converge.node.metrics.NodeStates;
import dev.converge.node.metrics.RegionStates;
import dev.converge.node.region.PartitionLeases;
import dev.converge.node.security.NodeTls;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.AccessRulesProvider;
import dev.converge.node.storage.Incarnations;
import dev.converge.node.storage.NodeStorage;
import dev.converge.node.storage.RestoreMark;
import dev.converge.node.storage.StoredLayout;
import dev.converge.node.store.NodeStore;
import dev.converge.node.sync.DeviceRegistry;
import dev.converge.node.sync.Edge;
import dev.converge.node.sync.MqttProvider;
import dev.converge.node.sync.UserGroups;
import dev.converge.node.telemetry.TelemetryService;
import dev.converge.node.tracing.Telemetry;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.NodeClock;
import dev.converge.pekko.NodeQuestions;
import dev.converge.pekko.Partition;
import dev.converge.pekko.ReplicaHome;
import dev.converge.pekko.SharedResources;
import dev.converge.pekko.connection.AddressExchange;
import dev.converge.pekko.connection.ConnectionSettings;
import dev.converge.pekko.connection.LayoutMismatch;
import dev.converge.pekko.connection.PeerConnections;
import dev.converge.pekko.journal.JournalBinding;
import dev.converge.pekko.membership.Replicas;
import dev.converge.pekko.memory.MemoryBudget;
import dev.converge.pekko.partition.PartitionId;
import dev.converge.pekko.partition.PartitionLayout;
import dev.converge.pekko.threads.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of a node, started in order and connected to each other. {@link ConvergeNode} decides
 * when they stop.
 */
@SuppressWarnings("deprecation") // the wiring is deprecated for applications only
final class NodeWiring {
  private static final Logger LOG = LoggerFactory.getLogger(ConvergeNode.class);

  private static final Duration WRITE_GRACE = Duration.ofSeconds(4);
  private static final Duration JOIN_GRACE = Duration.ofSeconds(15);
  private static final Duration POLL = Duration.ofMillis(20);

  /** Completes when a part that the node cannot do without has ended. */
  final CompletableFuture<Throwable> ended = new CompletableFuture<>();

  /** See {@link ConvergeNode#over}. */
  final CompletableFuture<Void> over = new CompletableFuture<>();

  final ActorSystem<Void> system;
  final List<HostedType<?, ?, ?>> hosted;
  final Entities entities;
  final Indexes indexes;
  private final IndexService indexService;
  final NodeStore store;
  private final NodeBase base;
  final ClusterRuntime cluster;
  final LocalPartitions partitions;
  final Optional<WorkerWiring> worker;
  final PeerConnections connections;
  final NetworkConfig network;
  final ClassLoader plugins;
  private final AccessRules rules;
  private final Optional<FileService> files;
  private final boolean hasHttp;
  private final Readiness readiness;
  private final HealthMonitor monitor;
  final NodeMetrics metrics = new NodeMetrics(this::state);
  private final NodeStates states;
  private final Telemetry telemetry;
  private final Optional<TelemetryService> readings;
  private final NodeConfig config;
  private final LongSupplier wallMillis;
  private final StartedParts parts;
  private final Scheduler scheduler;
  private volatile Supplier<Optional<Cause>> transition = () -> Optional.of(Cause.STARTING);

  /**
   * Starts storage and replication. Each part is added to {@code parts} at once, so that the caller
   * can undo a start that fails halfway.
   */
  NodeWiring(NodeSetup setup, StartedParts parts) throws StartupException {
    Config raw = setup.raw();
    this.config = setup.config();
    this.wallMillis = setup.wallMillis();
    this.parts = parts;
    OptionalLibrary.requireFor(config);
    network = NetworkConfig.from(raw);
    PartitionLayout layout = PartitionSettings.from(raw, config);
    hasHttp = setup.hasHttp();
    if (hasHttp) {
      Exposure.check(config);
    } else if (config.edge().enabled() && config.edge().mqtt().isPresent()) {
      throw new StartupException(
          config.name() + " cannot start: converge.edge.mqtt needs the HTTP API, which is omitted");
    }
    RetirementSettings.retireAfter(raw); // an invalid value must stop the node, not one partition
    DataFolderLock lock = DataFolderLock.acquire(config.dataDir());
    parts.add("data directory lock", lock::close);
    config.tls().ifPresent(tls -> NodeTls.of(tls).configure(!config.peers().isEmpty(), raw));
    telemetry = Telemetry.of(config.name());
    parts.add("traces", telemetry::close);
    if (setup.region().isPresent()) {
      worker = Optional.of(new WorkerWiring(setup, network, layout, parts, ended));
    } else {
      worker = Optional.empty();
      StoredLayout.require(config, layout);
    }
    Optional<PartitionLeases> leases = worker.map(it -> it.leases);
    SharedResources shared =
        new SharedResources(
            layout, MemoryBudget.of(raw.withFallback(ConfigFactory.load())), leases, ended);
    parts.add("shared resources", shared::close);
    if (worker.isEmpty()) {
      RestoreMark.requireAbsent(config, layout, shared.journals());
    }
    Incarnations incarnations = new Incarnations(wallMillis);
    DocumentSettings documents = new DocumentSettings(config.documents());
    Function<PartitionId, ReplicaHome> journals =
        id -> openJournal(setup, id, incarnations, shared, documents);
    partitions =
        worker.isPresent()
            ? worker.get().createPartitions(journals, shared.journals(), over)
            : new LocalPartitions(setup.name(), layout, journals, over, ended);
    parts.add("database", partitions::close);
    Config journal =
        worker.isPresent()
            ? worker.get().actorJournal
            : Entities.config(partitions.openJournals().get(0));
    system = startSystem(setup, shared, journal, parts, over, ended);
    scheduler = Scheduler.on(system.executionContext());
    worker.ifPresent(it -> it.attach(scheduler, parts));

    plugins = Plugins.in(config.entities().plugins());
    List<HostedType<?, ?, ?>> served =
        new ArrayList<>(documents.applyTo(ReadyMadeTypes.with(config.documents(), plugins)));
    served.addAll(setup.servedTypes());
    TelemetryService.addType(served, setup.ownTypes());
    hosted = CrdtTypes.addedTo(served, setup.ownTypes(), config.entities());
    rules = hasHttp ? startRules(raw) : AccessRules.NONE;
    List<EntityType<?, ?, ?>> types = new ArrayList<>(setup.ownTypes());
    hosted.forEach(type -> types.add(type.type()));
    types.add(DeviceRegistry.TYPE);
    NodeClock clock = new NodeClock(wallMillis);
    ConnectionSettings link = LinkAddresses.settings(config, network, raw);
    connections = LinkWiring.connect(setup, system, partitions, link, parts);

    base =
        new NodeBase(
            setup,
            system,
            partitions,
            connections,
            shared,
            types,
            hosted,
            clock,
            incarnations,
            metrics,
            parts,
            ended);
    EntityWiring entityWiring = new EntityWiring(base);
    readings = FileWiring.startReadings(base);
    // The wall clock may have been set back since the last run.
    partitions.onOpen(partition -> clock.observe(partition.database().promise().time()));
    partitions.onOpen(ReleaseWatch::start);
    parts.add("partitions", partitions::stop);
    partitions.start(
        new HostContext(
            setup,
            system,
            connections,
            shared,
            types,
            documents,
            clock,
            telemetry.api(),
            (key, position) -> readings.map(it -> it.release(key, position)).orElse(true)));
    entities = entityWiring.entities();
    metrics.addProjections(entities.feed(), wallMillis);
    indexService = entityWiring.startIndexes();
    indexes = indexService;
    NodeQuestions questions = new NodeQuestions(partitions);
    AddressExchange addresses =
        AddressExchange.start(questions, questions::known, connections, ended);
    parts.add("addresses", addresses::close);

    StoreMembers members = new StoreMembers(partitions);
    files = FileWiring.startAttachments(base, members);
    store = StoreWiring.start(base, members);
    cluster = new ClusterRuntime(config, hasHttp, link.secret(), partitions, connections, ended);
    parts.add("discovery", cluster::close);
    cluster.start();

    readiness = LinkWiring.readiness(config, partitions, () -> store.hasMetPeers() && !isForming());
    monitor =
        new HealthMonitor(
            NodeStorage.folder(config),
            partitions,
            partitions::detail,
            number -> worker.isPresent() && worker.get().member().isServedElsewhere(number),
            store.condition(),
            ended);
    parts.add("health", monitor::close);
    states = new NodeStates(config, partitions, cluster, this::health, store::size);
    worker.ifPresent(
        it -> {
          ReplicaCalls.serve(it.member(), partitions);
          metrics.stuck().shareIn(it.member());
          metrics.addRegion(
              new RegionStates(
                  config, hasHttp, it.member(), partitions, cluster, this::health, store::size));
        });
    system
        .getWhenTerminated()
        .thenRun(
            () -> ended.complete(new IllegalStateException("its actor system has terminated")));
  }

  /** Compiles the rules and schemas, which only HTTP callers and devices are subject to. */
  private AccessRules startRules(Config raw) throws StartupException {
    try {
      AccessSettings settings = AccessSettings.from(raw, config);
      if (settings.isEmpty()) {
        return AccessRules.NONE;
      }
      BooleanSupplier isLagging = () -> false;
      if (!settings.rules().isEmpty() && settings.maxLag().isPresent()) {
        isLagging = LagWatch.over(partitions, settings.maxLag().get(), wallMillis, parts, ended);
      }
      return AccessRulesProvider.load(settings)
          .compile(settings, config.documents(), hosted, isLagging);
    } catch (InvalidConfigException e) {
      throw new StartupException(config.name() + " cannot start: " + e.getMessage(), e);
    }
  }

  private static ReplicaHome openJournal(
      NodeSetup setup,
      PartitionId id,
      Incarnations incarnations,
      SharedResources shared,
      DocumentSettings documents) {
    ReplicaHome home = NodeStorage.open(setup.config(), id, incarnations, shared.journals());
    try {
      home.database().useClock(setup.wallMillis());
      documents.read(home.database());
    } catch (RuntimeException e) {
      home.close();
      throw e;
    }
    LOG.info("{} is starting as replica {}", setup.config().name(), home.database().self());
    return home;
  }

  /** Starts the actor system; {@code journal} has the settings of its persistence plugins. */
  private static ActorSystem<Void> startSystem(
      NodeSetup setup,
      SharedResources shared,
      Config journal,
      StartedParts parts,
      CompletableFuture<Void> over,
      CompletableFuture<Throwable> ended) {
    ActorSystem<Void> started =
        ActorSystem.create(
            Behaviors.empty(),
            "node",
            BootstrapSetup.create(ActorSettings.ofNode(setup.config(), setup.raw(), journal))
                .withClassloader(PekkoManifests.only()));
    if (shared.layout().isPartitioned() && !shared.isWorker()) {
      RootJournal root = new RootJournal(setup, shared.journals(), over, ended);
      parts.add("root journal", root::close);
      root.serve(JournalBinding.of(started.classicSystem()));
    }
    parts.add(
        "node system",
        () -> {
          started.terminate();
          StartedParts.await(started.getWhenTerminated());
        });
    return started;
  }

  /**
   * Opens the node to clients.
   *
   * @param transition whether the node is starting or draining
   * @param isLeaving tells an orderly stop from a failure or a restart
   * @param leave begins an orderly stop
   * @return the steps that precede an orderly stop
   */
  Departure serve(Supplier<Optional<Cause>> transition, BooleanSupplier isLeaving, Runnable leave)
      throws StartupException {
    this.transition = transition;
    LastRows lastRows = LinkWiring.lastRows(config, partitions);
    parts.add(
        "replication of pending writes",
        () -> {
          if (isLeaving.getAsBoolean()) {
            lastRows.await();
            lastRows.report();
          }
        });
    if (!hasHttp) {
      awaitWrites();
      requireSameLayout();
      return new Departure(config.drainTime(), Optional.empty(), lastRows);
    }
    EdgeWiring devices = new EdgeWiring(base, rules, entities, files);
    UserGroups groups = devices.groups;
    Optional<Edge> edge = devices.edge;
    NodeBackup backup = new NodeBackup(config.name(), partitions, store::export, files, wallMillis);
    List<RouteGroup> routes =
        List.of(
            new EntityApi(entities, partitions, indexService),
            new FileApi(files),
            new StoreApi(store.data()),
            new StreamApi(entities, store.data()),
            new AdminApi(
                cluster, partitions, entities.names(), backup, metrics, this::health, leave),
            new EdgeApi(edge, readings, metrics.sync()));
    HttpApi http =
        HttpApi.start(
            system, config, hosted, entities, groups, metrics.http(), telemetry.api(), routes);
    parts.add("HTTP", () -> StartedParts.await(http.stop(StartedParts.STEP_LIMIT.minusSeconds(1))));
    awaitWrites();
    requireSameLayout();
    if (edge.isPresent() && config.edge().mqtt().isPresent()) {
      MqttProvider provider = MqttProvider.load();
      MqttProvider.Connection mqtt =
          provider.connect(
              base.setup().name(),
              config.edge(),
              system.settings().config(),
              edge.get().gateway(),
              http::authenticate,
              metrics.sync(),
              system.executionContext()::execute,
              ended);
      parts.add("MQTT", mqtt::close);
    }
    return new Departure(config.drainTime(), Optional.of(http), lastRows);
  }

  Health health() {
    return monitor.health(
        transition
            .get()
            .or(() -> worker.flatMap(WorkerWiring::absence))
            .or(() -> readiness.isReached() ? Optional.empty() : Optional.of(Cause.STARTING)));
  }

  /**
   * Waits a few seconds until writes are accepted, since a new database first asks the peers
   * whether they expect it. A started node should be ready for commands; one that has to join takes
   * longer, and reports that. A peer with another layout shows itself during the same wait.
   */
  private void awaitWrites() {
    long end = scheduler.nanoTime() + WRITE_GRACE.toNanos();
    while ((refusesWrites() || isForming() || (config.peers().isEmpty() && rules.isLagging()))
        && cluster.mismatchThatPreventsStartup().isEmpty()
        && end - scheduler.nanoTime() > 0) {
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  /** Joins the region, and waits for a while until its partitions accept writes. */
  void joinRegion(ConvergeNode node) throws StartupException {
    worker.orElseThrow().join(node, plugins, parts);
    long end = scheduler.nanoTime() + JOIN_GRACE.toNanos();
    while (!monitor.health(worker.flatMap(WorkerWiring::absence)).isReady()
        && cluster.mismatchThatPreventsStartup().isEmpty()
        && !ended.isDone()
        && end - scheduler.nanoTime() > 0) {
      LockSupport.parkNanos(POLL.toNanos());
    }
    if (ended.isDone()) {
      Throwable cause = ended.join();
      throw new StartupException(node.name() + " cannot start: " + cause.getMessage(), cause);
    }
    awaitWrites();
    requireSameLayout();
  }

  private void requireSameLayout() throws StartupException {
    Optional<LayoutMismatch> mismatch = cluster.mismatchThatPreventsStartup();
    if (mismatch.isPresent()) {
      throw new StartupException(config.name() + " cannot start: " + mismatch.get().message());
    }
  }

  private boolean refusesWrites() {
    // Asked before and after, because a partition can open or close in between.
    return partitions.isRestarting()
        || partitions.open().stream().anyMatch(it -> it.replicas().membershipRefusal() != null)
        || partitions.isRestarting();
  }

  /**
   * Gives several partitions time to continue as new incarnations after a machine crash. Those that
   * take longer do so while the node serves.
   */
  void awaitSuccessors(Duration limit) {
    boolean wasRestarting = partitions.isRestarting();
    List<CompletableFuture<Boolean>> checks =
        partitions.open().stream()
            .map(partition -> partition.replicas().succeeded().toCompletableFuture())
            .map(check -> check.completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS))
            .toList();
    if (checks.stream().map(CompletableFuture::join).toList().contains(true)
        || wasRestarting
        || partitions.isRestarting()) {
      awaitWrites();
    }
  }

  /**
   * Returns whether a new cluster is about to reach its format version. Events that are written
   * earlier record neither their author nor the hash of their command.
   */
  private boolean isForming() {
    return partitions.open().stream().map(Partition::replicas).anyMatch(this::isSetForming);
  }

  private boolean isSetForming(Replicas replicas) {
    return replicas.set() == null
        ? config.peers().stream().allMatch(peer -> connections.isUp(peer.name()))
        : replicas.isLevelRising();
  }

  private CompletionStage<NodeState> state() {
    return states.collect();
  }
}
