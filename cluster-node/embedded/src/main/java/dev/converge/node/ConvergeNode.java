package dev.converge.node;

import com.typesafe.config.Config;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.node.actors.ActorCluster;
import dev.converge.node.cluster.Faults;
import dev.converge.node.cluster.internal.Exposure;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.entity.HostedType;
import dev.converge.node.health.Cause;
import dev.converge.node.health.Health;
import dev.converge.node.index.Indexes;
import dev.converge.node.lifecycle.RunningNode;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.lifecycle.internal.OptionalLibrary;
import dev.converge.node.members.ClusterView;
import dev.converge.node.replicator.Replicator;
import dev.converge.node.schedule.ScheduleStatus;
import dev.converge.node.store.DistributedData;
import dev.converge.node.store.StoreException;
import dev.converge.node.store.internal.binding.EntitiesBinding;
import dev.converge.node.wiring.ActorSettings;
import dev.converge.node.wiring.Drain;
import dev.converge.node.wiring.Lifetime;
import dev.converge.node.wiring.LocalPartitions;
import dev.converge.node.wiring.NodeSetup;
import dev.converge.node.wiring.NodeWiring;
import dev.converge.node.wiring.PluginActors;
import dev.converge.node.wiring.RunState;
import dev.converge.node.wiring.StartedParts;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.IncompatibleDataException;
import dev.converge.pekko.javadsl.ReplicatedEntityRef;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import dev.converge.replica.clock.MachineClock;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.membership.Replicas;
import dev.converge.replica.requests.NodeRequests;
import dev.converge.replica.threads.Daemon;
import dev.converge.replica.threads.Scheduler;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A Converge node embedded in this JVM. It runs the replicated entities with their database, the
 * store, the HTTP API and cluster membership. Several nodes can run in one JVM.
 *
 * <p>A node has one actor system, without remoting. Nodes replicate over their own connections, and
 * join a Pekko cluster only for application actors; see {@link #startActors}. Thread-safe.
 */
public final class ConvergeNode implements RunningNode, AutoCloseable {
  private static final Logger LOG = Loggers.of(ConvergeNode.class);
  private static final Duration READY_POLL = Duration.ofMillis(100);

  private static final Duration FAILURE_LIMIT = Duration.ofSeconds(60);

  /** Long enough to give up on an unreachable member and to have a successor admitted. */
  private static final Duration SUCCESSION_LIMIT = Duration.ofSeconds(12);

  private final String name;
  private final NodeConfig config;
  final StartedParts parts;
  private final NodeWiring wiring;
  private final RunState run;
  private final CompletableFuture<Void> terminated = new CompletableFuture<>();

  /** The steps of a graceful shutdown; null until the node has started. */
  private volatile @Nullable Drain drain;

  /** Guarded by this. */
  private @Nullable ActorRef<Replicator.Command> replicator;

  private ConvergeNode(NodeWiring wiring, RunState run) {
    this.name = wiring.setup().name();
    this.config = wiring.setup().config();
    this.parts = wiring.lifetime().parts();
    this.run = run;
    this.wiring = wiring;
  }

  /** Returns a builder for a node that is configured in code; see {@link NodeConfig#builder}. */
  public static NodeBuilder builder(NodeConfig config) {
    return new NodeBuilder(config);
  }

  /**
   * Returns a builder for a node that is configured from a file: {@code
   * builder(ConfigLoader.load(file))}.
   */
  public static NodeBuilder builder(LoadedConfig config) {
    return builder(config.node());
  }

  /**
   * Starts a node with the built-in entity types.
   *
   * @throws StartupException if the node cannot start; anything already started is stopped
   */
  public static ConvergeNode start(NodeConfig config) throws StartupException {
    return builder(config).start();
  }

  /**
   * Starts a node with the built-in entity types and more settings.
   *
   * @param raw settings that override the node's defaults, such as {@code pekko.loglevel}
   * @throws StartupException if the node cannot start; anything already started is stopped
   */
  public static ConvergeNode start(NodeConfig config, Config raw) throws StartupException {
    return start(config, raw, List.of());
  }

  /**
   * Starts a node that also hosts custom entity types, for use through {@link #entities}.
   *
   * @param raw settings that override the node's defaults, such as {@code pekko.loglevel}
   * @throws StartupException if the node cannot start; anything already started is stopped
   */
  public static ConvergeNode start(
      NodeConfig config, Config raw, List<? extends EntityType<?, ?, ?>> ownTypes)
      throws StartupException {
    return start(config, raw, ownTypes, MachineClock.SYSTEM);
  }

  /**
   * Starts a node with a custom wall clock, for example to test clock skew.
   *
   * @param raw settings that override the node's defaults, such as {@code pekko.loglevel}
   * @param wallMillis milliseconds since the Unix epoch; need not be monotonic
   * @throws StartupException if the node cannot start; anything already started is stopped
   */
  public static ConvergeNode start(
      NodeConfig config,
      Config raw,
      List<? extends EntityType<?, ?, ?>> ownTypes,
      LongSupplier wallMillis)
      throws StartupException {
    NodeBuilder builder = builder(config).settings(raw).clock(wallMillis);
    ownTypes.forEach(builder::host);
    return builder.start();
  }

  /**
   * Starts a node that nobody restarts. If it has to continue as a new incarnation after a machine
   * crash, that happens here, before the caller holds references to its parts.
   */
  static ConvergeNode start(NodeSetup setup) throws StartupException {
    ConvergeNode node = startIncarnation(setup);
    if (node.partitions().layout().isPartitioned() || node.wiring.storage().worker().isPresent()) {
      node.wiring.startup().awaitSuccessors(SUCCESSION_LIMIT);
      return node;
    }
    Replicas replicas = node.partitions().get(0).replicas();
    Optional<Boolean> succeeded = awaitSuccession(replicas);
    replicas.keepIncarnation();
    succeeded = succeeded.or(() -> awaitSuccession(replicas));
    if (succeeded.equals(Optional.of(false))) {
      return node;
    }
    node.stopToRestart();
    if (node.isLeaving()) {
      return node;
    }
    if (succeeded.isEmpty()) {
      throw new StartupException(
          setup.config().name()
              + " cannot start: it proposed a new incarnation after a crash, but no majority has"
              + " decided on the proposal; start it again when a majority of the members is"
              + " reachable");
    }
    return start(setup);
  }

  /** Returns whether a successor takes over; empty if that is still open after the limit. */
  private static Optional<Boolean> awaitSuccession(Replicas replicas) {
    return replicas
        .succeeded()
        .thenApply(Optional::of)
        .toCompletableFuture()
        .completeOnTimeout(Optional.empty(), SUCCESSION_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  static ConvergeNode startIncarnation(NodeSetup setup) throws StartupException {
    NodeConfig config = setup.config();
    StartedParts parts = new StartedParts(config.name());
    try {
      RunState run = new RunState();
      NodeWiring wiring = NodeWiring.start(setup, run, new Lifetime(parts));
      ConvergeNode node = new ConvergeNode(wiring, run);
      node.attach(node.system());
      node.drain = wiring.serve(run, node::leave);
      if (wiring.storage().worker().isPresent()) {
        wiring.joinRegion(wiring.storage().worker().get(), node);
      } else if (setup.runsActorPlugins() && wiring.network().startsActors()) {
        PluginActors actors = new PluginActors(node, wiring);
        parts.add("plugin actors", actors::stop);
        actors.start();
      }
      run.isRunning = true;
      if (run.isLeaveRequested) {
        node.leave();
      }
      wiring.lifetime().ended().thenAccept(node::fail);
      String http = wiring.setup().hasHttp() ? "HTTP on " + config.http() : "no HTTP";
      String where = http + ", data in " + config.dataDir();
      node.notReadyCause()
          .ifPresent(cause -> LOG.info("{} has started ({}): {}", node.name, cause, where));
      node.logOnceReady(where);
      return node;
    } catch (StartupException e) {
      parts.stop();
      throw e;
    } catch (JournalException
        | IncompatibleDataException
        | StoreException
        | UncheckedIOException
        | IllegalStateException
        | IllegalArgumentException e) {
      parts.stop();
      throw new StartupException(config.name() + " cannot start: " + e.getMessage(), e);
    }
  }

  private void logOnceReady(String where) {
    if (isReady()) {
      LOG.info("{} is ready: {}", name, where);
    } else if (run.isRunning) {
      Scheduler.common().later(READY_POLL, () -> logOnceReady(where));
    }
  }

  /** Returns the node's configured name. A worker's replicas have its region's name instead. */
  public String name() {
    return name;
  }

  /** Returns the name of this worker's region; empty if the node is not a worker. */
  public Optional<String> region() {
    return wiring.storage().worker().map(_ -> config.name());
  }

  /** Returns the partitions that are open on this node, in ascending order. */
  public List<Integer> hostedPartitions() {
    return wiring.storage().partitions().open().stream().map(it -> it.id().number()).toList();
  }

  LocalPartitions partitions() {
    return wiring.storage().partitions();
  }

  /** Returns the replicated entities. */
  public Entities entities() {
    return wiring.replication().entities();
  }

  /**
   * Returns a reference with which actors {@code tell} and {@code ask} an entity; see {@link
   * ReplicatedEventSourcing#entityRefFor}.
   */
  public <C> ReplicatedEntityRef<C> entityRefFor(EntityType<C, ?, ?> type, String id) {
    return ReplicatedEventSourcing.entityRefFor(system(), entities(), type, id);
  }

  /** Returns the secondary indexes that {@code converge.indexes} declares. */
  public Indexes indexes() {
    return wiring.services().indexes();
  }

  /** Returns the last and the next run of each schedule that this node declares, sorted by name. */
  public CompletionStage<List<ScheduleStatus>> schedules() {
    return wiring.features().schedules(entities());
  }

  /**
   * Returns the node's actor system, in which the application can start its own actors with {@code
   * systemActorOf}. Persistent actors use the node's journal without further configuration, but
   * their events are not replicated. The system has no remoting and terminates with the node.
   */
  public ActorSystem<Void> system() {
    return wiring.storage().system();
  }

  /**
   * Returns the entity types that are served over HTTP. Each is also available through {@link
   * #entities}.
   */
  public List<HostedType<?, ?, ?>> types() {
    return wiring.types().hosted();
  }

  /** Returns the key-value store of CRDTs. */
  public DistributedData store() {
    return wiring.services().store().data();
  }

  /** Returns the store's actor, which the first call starts in the node's {@link #system}. */
  public synchronized ActorRef<Replicator.Command> replicator() {
    if (replicator == null) {
      replicator =
          system()
              .systemActorOf(Replicator.behavior(store()), "converge-replicator", Props.empty());
    }
    return replicator;
  }

  /** Returns this node's current view of the cluster. */
  @InternalApi
  public ClusterView cluster() {
    return wiring.services().cluster().view();
  }

  /**
   * Returns the API for simulating network partitions, which must be enabled with {@code
   * converge.faults.enabled}.
   */
  public Faults faults() {
    return wiring.services().cluster().faults();
  }

  /**
   * Registers a node that is not in the configuration, so that it can join or be reached at a new
   * address.
   *
   * @param name the other node's configured name
   * @param remote the other node's remote address
   * @throws IllegalStateException if this node has neither TLS nor {@code converge.link.secret}, or
   *     cannot open its remote port
   */
  public void introduce(String name, Endpoint remote) {
    if (!Exposure.authenticatesPeers(config)) {
      throw new IllegalStateException(
          "%s cannot tell %s from a stranger; %s".formatted(this.name, name, Exposure.ADD_SECRET));
    }
    wiring.replication().connections().listen();
    wiring.services().cluster().introduce(name, remote.toString());
  }

  /**
   * Starts this node's member of a standard Pekko cluster, in which the application can run cluster
   * singletons, sharding and topics. Call this method on every node; a majority of the nodes is
   * required to form the cluster.
   *
   * @param settings configuration of the actor systems, such as serializers or {@code
   *     pekko.remote.artery.canonical.port}, which defaults to a random free port
   * @param program starts the application's actors. It is called with the first actor system, and
   *     with each replacement that is started after a network partition has caused this node to be
   *     removed from the Pekko cluster
   * @return the cluster member, which stops with the node unless it is closed earlier
   * @throws IllegalStateException if the node is stopping or is a worker, or {@code
   *     pekko-cluster-typed} is not on the class path
   */
  public ActorCluster startActors(Config settings, Consumer<ActorSystem<Void>> program) {
    if (wiring.storage().worker().isPresent()) {
      throw new IllegalStateException(
          name
              + " is a worker, whose region already is a Pekko cluster; start actors in it with an ActorPlugin and NodeBuilder.withActorPlugins");
    }
    Optional<String> missing = OptionalLibrary.PEKKO_CLUSTER.missing("startActors");
    if (missing.isPresent()) {
      throw new IllegalStateException(missing.get());
    }
    synchronized (parts) {
      if (!run.isRunning) {
        throw new IllegalStateException(name + " is stopping");
      }
      ActorCluster actors =
          ActorCluster.start(
              config.name(),
              new NodeRequests(wiring.storage().partitions()),
              wiring.services().store()::nodes,
              ActorSettings.ofProgram(config, settings)
                  .withFallback(wiring.storage().clusterJournal()),
              system -> {
                attach(system);
                program.accept(system);
              },
              wiring.lifetime().ended());
      parts.add("actors", actors::close);
      wiring.services().cluster().showActors(actors::members);
      return actors;
    }
  }

  /**
   * Makes this the node of another actor system in this JVM, such as that of an {@code
   * ActorTestKit}, in place of any earlier one. The system's replicated actors, Distributed Data
   * and read journal then use it. Systems that a node starts, or that start a node, need no such
   * call.
   */
  public void attach(ClassicActorSystemProvider system) {
    EntitiesBinding.of(system).bind(CompletableFuture.completedStage(binding()));
  }

  EntitiesBinding.Node binding() {
    return new EntitiesBinding.Node(
        entities(),
        store(),
        wiring.services().store()::nodes,
        wiring.replication().clock(),
        terminated);
  }

  /** Begins a graceful shutdown, which is deferred until the node has started. Returns at once. */
  private void leave() {
    run.isLeaveRequested = true;
    if (run.isRunning) {
      Daemon.thread("drain", this::stop).start();
    }
  }

  /** Returns whether the node is stopping, or has stopped, on request. */
  boolean isLeaving() {
    return run.isLeaving;
  }

  @Override
  public void stop() {
    stop(true);
  }

  /** Stops the node; equivalent to {@link #stop()}. */
  @Override
  public void close() {
    stop();
  }

  /** Stops without draining, because the node restarts at once. */
  void stopToRestart() {
    stop(false);
  }

  private void stop(boolean leaves) {
    boolean first;
    synchronized (parts) {
      first = run.isRunning;
      run.isRunning = false;
      run.isLeaving |= first && leaves;
    }
    if (first) {
      LOG.info("{} is stopping", name);
      Drain before = drain;
      if (leaves && before != null) {
        try {
          before.await(wiring.lifetime().ended());
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      }
      parts.stop();
      LOG.info("{} has stopped", name);
      terminated.complete(null);
    } else {
      terminated.handle((_, _) -> true).join();
    }
  }

  /**
   * Collects the metrics that {@code /metrics} exposes, for applications that have their own
   * metrics registry.
   */
  public CompletionStage<MetricSnapshots> metrics() {
    return wiring.features().metrics();
  }

  /**
   * Returns whether the node can commit writes and accepts traffic, as reported by {@code
   * /health/ready}.
   */
  public boolean isReady() {
    return health().isReady();
  }

  /**
   * Returns the cause that {@code /health/ready} reports when the node is not ready, such as {@code
   * disk-full}; empty if the node is ready.
   */
  public Optional<String> notReadyCause() {
    return health().cause().map(Cause::code);
  }

  /**
   * Returns the numbers of the partitions that are closed or refuse writes, in ascending order, as
   * reported by {@code /health/ready}. It is always empty on a node with one partition.
   */
  public List<Integer> unavailablePartitions() {
    return List.copyOf(health().unavailablePartitions().keySet());
  }

  private Health health() {
    return wiring.services().health().get();
  }

  /**
   * Returns a stage that completes when this incarnation of the replica ends. That happens when the
   * replica is retired, or when its database turns out to be an outdated copy, for example after a
   * database failover to a lagging standby. The node then rejects writes until it is stopped and
   * started again, as a new incarnation if necessary. {@link RestartingNode} does this
   * automatically. With several partitions the node restarts the affected partition itself, and the
   * stage completes only if the journal of the application's persistent actors has lost commits.
   */
  public CompletionStage<Void> over() {
    return wiring.lifetime().over();
  }

  /**
   * Stops the node after an error has ended one of its threads, or another process has taken its
   * database. {@link #terminated} fails even if stopping hangs.
   */
  private void fail(Throwable why) {
    synchronized (parts) {
      if (!run.isRunning) {
        return;
      }
      run.isRunning = false;
    }
    IllegalStateException failure =
        new IllegalStateException(name + " cannot continue: " + why, why);
    try {
      Scheduler.common().later(FAILURE_LIMIT, () -> terminated.completeExceptionally(failure));
      Thread thread =
          new Thread(
              () -> {
                try {
                  LOG.error("{}; stopping the node", failure.getMessage(), why);
                  parts.stop();
                } finally {
                  terminated.completeExceptionally(failure);
                }
              },
              "node failure");
      thread.setDaemon(true);
      thread.start();
    } catch (Error e) {
      terminated.completeExceptionally(failure);
    }
  }

  @Override
  public CompletionStage<Void> terminated() {
    return terminated;
  }
}
