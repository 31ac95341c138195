package dev.converge.node;

import com.typesafe.config.Config;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.membership.ReplicaSet;
import dev.converge.node.backup.NodeBackup;
import dev.converge.node.cluster.Channels;
import dev.converge.node.cluster.ClusterRuntime;
import dev.converge.node.cluster.LinkAddresses;
import dev.converge.node.config.NetworkConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.entity.CrdtTypes;
import dev.converge.node.entity.DocumentSettings;
import dev.converge.node.entity.HostedType;
import dev.converge.node.entity.Plugins;
import dev.converge.node.entity.ReadyMadeTypes;
import dev.converge.node.health.Cause;
import dev.converge.node.health.Health;
import dev.converge.node.health.HealthMonitor;
import dev.converge.node.http.Exposure;
import dev.converge.node.http.HttpApi;
import dev.converge.node.http.RouteGroup;
import dev.converge.node.http.admin.AdminApi;
import dev.converge.node.http.edge.EdgeApi;
import dev.converge.node.http.entity.EntityApi;
import dev.converge.node.http.store.StoreApi;
import dev.converge.node.http.stream.StreamApi;
import dev.converge.node.lifecycle.DataFolderLock;
import dev.converge.node.lifecycle.OptionalLibrary;
import dev.converge.node.lifecycle.PekkoManifests;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.metrics.NodeMetrics;
import dev.converge.node.metrics.NodeState;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.security.NodeTls;
import dev.converge.node.storage.Incarnations;
import dev.converge.node.storage.NodeStorage;
import dev.converge.node.store.ReplicatedStore;
import dev.converge.node.store.StoreLimits;
import dev.converge.node.sync.DeviceRegistry;
import dev.converge.node.sync.Edge;
import dev.converge.node.sync.MqttProvider;
import dev.converge.node.telemetry.TelemetryService;
import dev.converge.node.tracing.Telemetry;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.Housekeeping;
import dev.converge.pekko.LinkQuestions;
import dev.converge.pekko.NodeClock;
import dev.converge.pekko.NodeParts;
import dev.converge.pekko.ReplicaHome;
import dev.converge.pekko.Replication;
import dev.converge.pekko.connection.AddressExchange;
import dev.converge.pekko.connection.ConnectionSettings;
import dev.converge.pekko.connection.PeerConnections;
import dev.converge.pekko.journal.JournalDatabase;
import dev.converge.pekko.membership.Replicas;
import dev.converge.pekko.memory.MemoryBudget;
import dev.converge.pekko.trace.WriteTraces;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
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
  private static final Duration POLL = Duration.ofMillis(20);

  /** Completes when a part that the node cannot do without has ended. */
  final CompletableFuture<Throwable> ended = new CompletableFuture<>();

  /** Completes when this incarnation of the replica is over. */
  final CompletableFuture<Void> over = new CompletableFuture<>();

  final ActorSystem<Void> system;
  final List<HostedType<?, ?, ?>> hosted;
  final Entities entities;
  final ReplicatedStore store;
  final ClusterRuntime cluster;
  final Replication replication;
  final PeerConnections connections;
  final NetworkConfig network;
  final ClassLoader plugins;
  private final boolean hasHttp;
  private final Readiness readiness;
  private final HealthMonitor monitor;
  final NodeMetrics metrics = new NodeMetrics(this::state);
  private final JournalDatabase database;
  private final Telemetry telemetry;
  private final Optional<TelemetryService> readings;
  private final NodeConfig config;
  private final LongSupplier wallMillis;
  private final StartedParts parts;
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
    hasHttp = setup.hasHttp();
    if (hasHttp) {
      Exposure.check(config);
    } else if (config.edge().enabled() && config.edge().mqtt().isPresent()) {
      throw new StartupException(
          config.name() + " cannot start: converge.edge.mqtt needs the HTTP API, which is omitted");
    }
    DataFolderLock lock = DataFolderLock.acquire(config.dataDir());
    parts.add("data directory lock", lock::close);
    config.tls().ifPresent(files -> NodeTls.of(files).configure(!config.peers().isEmpty(), raw));
    telemetry = Telemetry.of(config.name());
    parts.add("traces", telemetry::close);
    Incarnations incarnations = new Incarnations(wallMillis);
    ReplicaHome home = NodeStorage.open(config, incarnations);
    parts.add("database", home::close);
    database = home.database();
    database.useClock(wallMillis);
    LOG.info("{} is starting as replica {}", config.name(), database.self());

    system =
        ActorSystem.create(
            Behaviors.empty(),
            "node",
            BootstrapSetup.create(ActorSettings.ofNode(config, raw, database))
                .withClassloader(PekkoManifests.only()));
    parts.add(
        "node system",
        () -> {
          system.terminate();
          StartedParts.await(system.getWhenTerminated());
        });

    plugins = Plugins.in(config.entities().plugins());
    DocumentSettings documents = new DocumentSettings(database, config.documents());
    List<HostedType<?, ?, ?>> served =
        new ArrayList<>(documents.applyTo(ReadyMadeTypes.with(config.documents(), plugins)));
    served.addAll(setup.servedTypes());
    TelemetryService.addType(served, setup.ownTypes());
    hosted = CrdtTypes.addedTo(served, setup.ownTypes(), config.entities());
    List<EntityType<?, ?, ?>> types = new ArrayList<>(setup.ownTypes());
    hosted.forEach(type -> types.add(type.type()));
    types.add(DeviceRegistry.TYPE);
    NodeClock clock = new NodeClock(wallMillis);
    ConnectionSettings link = LinkAddresses.settings(config, network, raw);
    connections = PeerConnections.create(system.classicSystem(), config.name(), link);
    parts.add("peer connections", connections::close);
    if (hasHttp || !config.peers().isEmpty()) {
      connections.listen();
    }
    config.peers().forEach(peer -> connections.expect(peer.name(), peer.remote().toString()));
    replication =
        new Replication(
            home,
            connections.channel(Channels.ENTITIES),
            config.peers().stream().map(NodeConfig.Peer::name).collect(Collectors.toSet()),
            clock,
            NodeStorage.settings(config, raw));
    parts.add("replication", replication::close);
    WriteTraces traces =
        new WriteTraces(telemetry.api(), config.name(), config.tracing().showsIds());
    replication.link().follow(traces);
    LinkQuestions questions = new LinkQuestions(replication.link());
    entities =
        Entities.on(
            system,
            database,
            NodeParts.on(database, replication.replicas(), questions, clock).with(traces),
            types,
            NodeStorage.entities(config.entities()));
    parts.add("entities", () -> StartedParts.await(entities.stop()));
    config.documents().forEach((type, rules) -> entities.declareSettings(type, describe(rules)));
    documents.start(questions, replication.replicas(), system.executionContext(), entities::reload);
    parts.add("document settings", documents::close);
    replication.start(entities.side());
    AddressExchange addresses = AddressExchange.start(replication.link(), connections, ended);
    parts.add("addresses", addresses::close);
    readings = TelemetryService.start(config, hosted, entities, database, wallMillis, ended);
    readings.ifPresent(service -> parts.add("telemetry", service::close));
    Housekeeping housekeeping =
        Housekeeping.start(
            replication,
            entities,
            config.entities().retention(),
            config.entities().archive(),
            (key, position) -> readings.map(it -> it.release(key, position)).orElse(true));
    parts.add("housekeeping", housekeeping::close);

    store =
        new ReplicatedStore(
            config.name(),
            incarnations,
            clock,
            Math.max(config.peers().size() + 1, storedMembers(replication.replicas())),
            StoreLimits.DEFAULT.withValues(config.maxValueBytes()),
            system.executionContext()::execute,
            NodeStorage.openStore(config),
            NodeStorage.expiry(config));
    parts.add("store", store::close);
    store.retiredWhere(replication.replicas()::isRetired);
    store.connect(connections.channel(Channels.STORE), () -> members(replication.replicas()));
    cluster =
        new ClusterRuntime(
            config,
            hasHttp,
            link.secret(),
            replication.replicas(),
            replication.link(),
            connections,
            ended);
    parts.add("discovery", cluster::close);
    cluster.start();

    readiness =
        new Readiness(
            !config.peers().isEmpty(),
            () -> questions.peers().isEmpty(),
            () -> store.hasMetPeers() && !isForming(),
            () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    monitor =
        new HealthMonitor(
            NodeStorage.folder(config), database, replication.replicas(), store.condition(), ended);
    parts.add("health", monitor::close);
    List.of(
            database.ended(),
            replication.ended(),
            housekeeping.ended(),
            store.ended(),
            system
                .getWhenTerminated()
                .thenApply(done -> new IllegalStateException("its actor system has terminated")))
        .forEach(stage -> stage.thenAccept(ended::complete));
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
    LastRows lastRows =
        new LastRows(
            config.name(),
            () -> database.held().get(database.self()),
            () -> members(replication.replicas()),
            () -> replication.link().status());
    parts.add(
        "replication of pending writes",
        () -> {
          if (isLeaving.getAsBoolean()) {
            lastRows.await();
            lastRows.report();
          }
        });
    replication.over().thenAccept(over::complete);
    if (!hasHttp) {
      awaitWrites(replication.replicas());
      return new Departure(config.drainTime(), Optional.empty(), lastRows);
    }
    Optional<Edge> edge =
        config.edge().enabled() ? Optional.of(startEdge(metrics.sync())) : Optional.empty();
    NodeBackup backup =
        new NodeBackup(
            config.name(), database, store::export, replication.replicas()::level, wallMillis);
    List<RouteGroup> routes =
        List.of(
            new EntityApi(entities, database),
            new StoreApi(store),
            new StreamApi(entities, store),
            new AdminApi(
                cluster,
                replication.replicas(),
                entities.names(),
                backup,
                metrics,
                this::health,
                leave),
            new EdgeApi(edge, readings, metrics.sync()));
    HttpApi http =
        HttpApi.start(
            system, config, hosted, entities.backlog(), metrics.http(), telemetry.api(), routes);
    parts.add("HTTP", () -> StartedParts.await(http.stop(StartedParts.STEP_LIMIT.minusSeconds(1))));
    awaitWrites(replication.replicas());
    if (edge.isPresent() && config.edge().mqtt().isPresent()) {
      MqttProvider provider = MqttProvider.load();
      MqttProvider.Connection mqtt =
          provider.connect(
              config.name(),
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
            .or(() -> readiness.isReached() ? Optional.empty() : Optional.of(Cause.STARTING)));
  }

  private Edge startEdge(SyncMetrics metrics) {
    Edge edge =
        new Edge(
            config,
            entities,
            replication.replicas(),
            database,
            new LinkQuestions(replication.link()),
            hosted,
            EntityApi.conflicts(entities),
            metrics,
            MemoryBudget.of(system.settings().config()),
            system.executionContext()::execute,
            ended);
    parts.add("edge", edge::close);
    return edge;
  }

  /**
   * Waits a few seconds until writes are accepted, since a new database first asks the peers
   * whether they expect it. A started node should be ready for commands; one that has to join takes
   * longer, and reports that.
   */
  private void awaitWrites(Replicas replicas) {
    long end = System.nanoTime() + WRITE_GRACE.toNanos();
    while ((replicas.membershipRefusal() != null || isForming()) && System.nanoTime() < end) {
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  /**
   * Returns whether a new cluster is about to reach its format version. Events that are written
   * earlier record neither their author nor the hash of their command.
   */
  private boolean isForming() {
    Replicas replicas = replication.replicas();
    return replicas.set() == null
        ? config.peers().stream().allMatch(peer -> connections.isUp(peer.name()))
        : replicas.isLevelRising();
  }

  /** Collects the state for metrics, omitting the replica set if it does not answer quickly. */
  private CompletionStage<NodeState> state() {
    return replication
        .replicas()
        .status()
        .toCompletableFuture()
        .orTimeout(StartedParts.STEP_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
        .handle(
            (replicas, error) ->
                new NodeState(
                    database.self(),
                    health(),
                    cluster.view(),
                    database.held(),
                    entities.status(),
                    entities.conflicted().size(),
                    store.size(),
                    replication.link().status(),
                    replication.link().reports(),
                    Optional.ofNullable(replicas),
                    config.tls().map(files -> NodeTls.of(files).state()),
                    entities.types()));
  }

  private static String describe(NodeConfig.DocumentTypeConfig rules) {
    return "resolver %s, on-delete-update %s, on-create-create %s"
            .formatted(rules.resolver(), rules.onDeleteUpdate(), rules.onCreateCreate())
            .toLowerCase(Locale.ROOT)
            .replace('_', '-')
        + ", sealed "
        + new TreeSet<>(rules.sealed());
  }

  /**
   * Returns the size of the stored replica set. It can exceed the configured nodes, and a store
   * that believes itself alone does not wait for what peers hold of its earlier runs.
   */
  private static int storedMembers(Replicas replicas) {
    // The request is queued behind the task that loads the set.
    return replicas
        .status()
        .toCompletableFuture()
        .orTimeout(StartedParts.STEP_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
        .handle((status, error) -> members(replicas).size())
        .join();
  }

  /** Returns the names of the present set of replicas; none while this node belongs to no set. */
  private static Set<String> members(Replicas replicas) {
    ReplicaSet set = replicas.set();
    return set == null
        ? Set.of()
        : set.members().stream().map(ReplicaId::name).collect(Collectors.toSet());
  }
}
