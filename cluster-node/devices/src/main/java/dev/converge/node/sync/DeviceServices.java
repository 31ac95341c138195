package dev.converge.node.sync;

import dev.converge.edge.protocol.internal.Limits;
import dev.converge.node.access.UserGroups;
import dev.converge.node.changes.ScopeIndexes;
import dev.converge.node.config.EdgeConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.entity.HostedType;
import dev.converge.node.history.ConflictFormat;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.recording.Recorder;
import dev.converge.node.sync.gateway.DeviceDirectory;
import dev.converge.node.sync.gateway.Gateway;
import dev.converge.node.sync.gateway.GatewayMemory;
import dev.converge.node.sync.gateway.ResponseLimits;
import dev.converge.node.sync.partition.DeviceTypes;
import dev.converge.node.sync.partition.EntityCommands;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.partition.LocalDeviceEntries;
import dev.converge.node.sync.partition.LocalNode;
import dev.converge.node.sync.partition.PartitionEvents;
import dev.converge.node.sync.region.PartitionServices;
import dev.converge.node.sync.region.RegionNode;
import dev.converge.node.sync.region.RegionRequests;
import dev.converge.node.sync.region.RemoteDeviceEntries;
import dev.converge.node.sync.region.WorkerRequests;
import dev.converge.node.sync.registry.DeviceEntries;
import dev.converge.node.sync.registry.DeviceRegistry;
import dev.converge.node.sync.rooms.RegionRooms;
import dev.converge.node.sync.rooms.RoomRelay;
import dev.converge.replica.Partitions;
import dev.converge.replica.PeerQuestions;
import dev.converge.replica.memory.MemoryBudget;
import dev.converge.replica.remote.Region;
import dev.converge.replica.threads.ThreadScheduler;
import java.time.Duration;
import java.util.Collection;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Creates and connects all services that a node runs for devices. Thread-safe. */
public final class DeviceServices implements AutoCloseable {
  private static final Duration TICK = Duration.ofSeconds(5);

  /**
   * The parts of a node that devices need.
   *
   * @param peers reaches other nodes, or other regions, by their names
   * @param conflicts what conflicts and decisions are towards the outside
   * @param executor for short work that follows commits
   * @param ended is given an error that ends one of the threads
   * @param maxFileBytes the size of the largest attachment; empty if the node stores none
   */
  public record Setup(
      NodeConfig config,
      Partitions partitions,
      PeerQuestions peers,
      Collection<HostedType<?, ?, ?>> types,
      ConflictFormat conflicts,
      SyncMetrics metrics,
      MemoryBudget budget,
      Executor executor,
      CompletableFuture<Throwable> ended,
      UserGroups groups,
      OptionalLong maxFileBytes) {
    private Gateway gateway(String name, GatewayNode node, PeerQuestions gateways) {
      EdgeConfig edge = config.edge();
      Limits limits =
          new Limits(
              edge.maxWrites(),
              edge.maxWriteBytes(),
              (int) Math.min(config.maxBodyBytes(), Integer.MAX_VALUE),
              maxFileBytes.orElse(0));
      GatewayMemory memory = new GatewayMemory(budget);
      return new Gateway(
          name,
          node,
          types,
          limits,
          conflicts,
          metrics,
          ResponseLimits.DEFAULT,
          edge,
          memory,
          gateways,
          executor);
    }

    private Host host(Recorder recorder, long recentBytes, boolean keepsIndexes) {
      ThreadScheduler worker = new ThreadScheduler("edge", 2, ended);
      ScopeIndexes indexes = new ScopeIndexes(metrics, keepsIndexes, ended);
      boolean hasFiles = maxFileBytes.isPresent();
      LocalNode node =
          new LocalNode(
              config,
              partitions,
              recorder,
              indexes,
              groups,
              hasFiles,
              recentBytes,
              executor,
              worker);
      return new Host(node, recorder, worker);
    }
  }

  /** The partitions that are open in this process, with their recorder and their threads. */
  private record Host(LocalNode node, Recorder recorder, ThreadScheduler worker) {}

  /**
   * What differs between a node and a worker.
   *
   * @param hostEvents is notified of the partitions that are open in this process
   * @param gateways reaches the gateways whose sessions this one relays and lists
   * @param regions reaches the other regions
   */
  private record Placement(
      String name,
      GatewayNode node,
      DeviceEntries entries,
      PartitionEvents hostEvents,
      PeerQuestions gateways,
      PeerQuestions regions,
      Runnable refreshRooms,
      Runnable close) {}

  private final Host host;
  private final Gateway gateway;
  private final Placement placement;
  private final DeviceRegistry registry;
  private final DeviceDirectory directory;

  private DeviceServices(Setup setup, Host host, Gateway gateway, Placement placement) {
    this.host = host;
    this.gateway = gateway;
    this.placement = placement;
    this.registry = new DeviceRegistry(setup.partitions().layout(), placement.entries());
    this.directory =
        new DeviceDirectory(
            placement.name(),
            gateway.sessions(),
            registry,
            placement.gateways(),
            placement.regions(),
            setup.config().name(),
            placement.node()::now,
            setup.executor());
    setup.groups().notifier().onLoss(gateway::reviewRooms);
    host.worker().repeat(TICK, TICK, this::tick);
  }

  /** Starts the services of a node that hosts all its partitions. */
  public static DeviceServices local(Setup setup) {
    Recorder recorder = Recorder.local(setup.partitions(), setup.types());
    Host host = setup.host(recorder, new GatewayMemory(setup.budget()).recentChanges(), true);
    LocalNode node = host.node();
    String name = setup.config().name();
    PeerQuestions peers = setup.peers();
    Gateway gateway = setup.gateway(name, node, peers);
    PartitionEvents events = gateway.events();
    node.serve(events);
    RoomRelay rooms = new RoomRelay(name, gateway.rooms(), peers, node::now, setup.executor());
    Placement placement =
        new Placement(
            name,
            node,
            new LocalDeviceEntries(node),
            events,
            peers,
            PeerQuestions.NONE,
            rooms::refresh,
            () -> {});
    return new DeviceServices(setup, host, gateway, placement);
  }

  /** Starts the services of a worker, and serves the gateways of the others. */
  public static DeviceServices inRegion(Setup setup, Region region, LongSupplier wallMillis) {
    Recorder recorder = Recorder.inRegion(setup.partitions(), setup.types(), region);
    // A worker keeps the recent changes twice: as a host, and for its sessions. It keeps no scope
    // index, because another host may erase entities or find the database restored.
    Host host = setup.host(recorder, new GatewayMemory(setup.budget()).recentChanges() / 2, false);
    LocalNode local = host.node();
    new PartitionServices(region, local, new DeviceTypes(setup.types()))
        .start(new EntityCommands(local, setup.conflicts()));
    DeviceEntries entries = new RemoteDeviceEntries(region, new LocalDeviceEntries(local));
    RegionNode node = new RegionNode(local, region, entries, wallMillis);
    PeerQuestions workers = new WorkerRequests(region);
    Gateway gateway = setup.gateway(region.worker(), node, workers);
    node.serve(gateway.events());
    local.serve(PartitionEvents.NONE);
    Set<String> others =
        setup.config().peers().stream().map(it -> it.name()).collect(Collectors.toSet());
    PeerQuestions regions = new RegionRequests(region, others, setup.peers());
    RegionRooms rooms =
        new RegionRooms(
            region, node.layout(), gateway.rooms(), setup.peers(), node::now, setup.executor());
    Placement placement =
        new Placement(
            region.worker(),
            node,
            entries,
            PartitionEvents.NONE,
            workers,
            regions,
            rooms::refresh,
            node::close);
    return new DeviceServices(setup, host, gateway, placement);
  }

  /** Returns the entry point for the messages of devices. */
  public Gateway gateway() {
    return gateway;
  }

  /** Returns the enrolled and revoked devices. */
  public DeviceRegistry registry() {
    return registry;
  }

  /** Returns the list of devices for operators. */
  public DeviceDirectory directory() {
    return directory;
  }

  /** Returns the recorder of the gateway's traffic. */
  public Recorder recorder() {
    return host.recorder();
  }

  private void tick() {
    long now = placement.node().now();
    host.node().catchUp(placement.hostEvents());
    gateway.expire(now);
    placement.refreshRooms().run();
  }

  @Override
  public void close() {
    host.worker().shutdown();
    placement.close().run();
    host.node().close();
  }
}
