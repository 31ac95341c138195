package dev.converge.node.wiring;

import dev.converge.node.ConvergeNode;
import dev.converge.node.cluster.internal.Exposure;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.internal.NetworkConfig;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.lifecycle.internal.DataFolderLock;
import dev.converge.node.lifecycle.internal.OptionalLibrary;
import dev.converge.node.security.NodeTls;
import dev.converge.node.storage.DatabaseCheck;
import dev.converge.node.tracing.Telemetry;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.threads.Daemon;
import dev.converge.replica.threads.ScalaStages;
import dev.converge.replica.threads.Scheduler;
import io.opentelemetry.api.OpenTelemetry;
import java.util.List;

/**
 * The parts of a node, which start in the order of the components, with {@link NodeFeatures}
 * between them. They stop in the reverse order, when {@link ConvergeNode} decides.
 */
public record NodeWiring(
    NodeSetup setup,
    NodeFeatures features,
    NetworkConfig network,
    Lifetime lifetime,
    OpenTelemetry telemetry,
    StorageWiring storage,
    TypeWiring types,
    ReplicationWiring replication,
    ServiceWiring services,
    StartupWait startup) {

  /** Starts everything but the access for clients. */
  public static NodeWiring start(NodeSetup wanted, RunState run, Lifetime lifetime)
      throws StartupException {
    NodeFeatures features = NodeFeatures.load(wanted, lifetime);
    NodeSetup setup = features.setup();
    NodeConfig config = setup.config();
    OptionalLibrary.requireFor(config);
    NetworkConfig network = config.network();
    PartitionLayout layout = config.layout();
    List<String> exposed = Exposure.problems(config, setup.hasHttp());
    if (!exposed.isEmpty()) {
      throw new StartupException(
          setup.name() + " cannot start: " + String.join(". Also, ", exposed));
    }
    features.check();

    DataFolderLock lock = DataFolderLock.acquire(config.dataDir());
    lifetime.add("data directory lock", lock::close);
    config
        .tls()
        .ifPresent(tls -> NodeTls.of(tls).configure(!config.peers().isEmpty(), config.settings()));
    Telemetry telemetry = Telemetry.of(config.name());
    lifetime.add("traces", telemetry::close);

    new DatabaseCheck(config, setup.region(), layout).require();
    StorageWiring storage =
        setup.region().isPresent()
            ? StorageWiring.ofWorker(setup, features, network, layout, telemetry.api(), lifetime)
            : StorageWiring.ofNode(setup, features, network, layout, telemetry.api(), lifetime);
    TypeWiring types = TypeWiring.start(setup, storage, features, lifetime);
    ReplicationWiring replication =
        ReplicationWiring.start(setup, network, storage, types, run, features, lifetime);
    ServiceWiring services =
        ServiceWiring.start(setup, storage, types, replication, run, features, lifetime);
    ScalaStages.plain(storage.system().getWhenTerminated())
        .thenRunAsync(
            () ->
                lifetime
                    .ended()
                    .complete(new IllegalStateException("its actor system has terminated")),
            Daemon.SHARED);
    StartupWait startup =
        new StartupWait(
            config,
            storage.partitions(),
            replication.connections(),
            services.cluster(),
            features,
            config.timeFactor(),
            Scheduler.on(storage.executor()));
    return new NodeWiring(
        setup,
        features,
        network,
        lifetime,
        telemetry.api(),
        storage,
        types,
        replication,
        services,
        startup);
  }

  /**
   * Opens the node to clients, and returns the steps that precede an orderly stop.
   *
   * @param leave begins an orderly stop
   */
  public Drain serve(RunState run, Runnable leave) throws StartupException {
    PendingWrites pendingWrites = LinkWiring.pendingWrites(setup.config(), storage.partitions());
    lifetime.add(
        "replication of pending writes",
        () -> {
          if (run.isLeaving) {
            pendingWrites.await();
            pendingWrites.report();
          }
        });
    features.startHttp(storage, types, replication.entities(), services, telemetry, leave);
    startup.awaitWrites();
    startup.requireSameLayout();
    features.connectMqtt(storage.system());
    return new Drain(setup.config().drainTime(), features, pendingWrites);
  }

  /** Joins the region, and waits for a while until its partitions accept writes. */
  public void joinRegion(WorkerWiring worker, ConvergeNode node) throws StartupException {
    worker.join(node, types.plugins(), lifetime.parts());
    startup.awaitJoin(
        () -> services.monitor().health(worker.absence()).isReady() || lifetime.ended().isDone());
    if (lifetime.ended().isDone()) {
      Throwable cause = lifetime.ended().join();
      throw new StartupException(node.name() + " cannot start: " + cause.getMessage(), cause);
    }
    startup.awaitWrites();
    startup.requireSameLayout();
  }
}
