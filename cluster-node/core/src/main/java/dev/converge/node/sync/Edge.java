package dev.converge.node.sync;

import dev.converge.edge.protocol.Limits;
import dev.converge.node.config.EdgeConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.entity.HostedType;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.recording.Recorder;
import dev.converge.pekko.Partitions;
import dev.converge.pekko.PeerQuestions;
import dev.converge.pekko.memory.MemoryBudget;
import dev.converge.pekko.partition.PartitionLayout;
import dev.converge.pekko.region.Region;
import dev.converge.pekko.threads.ThreadScheduler;
import java.time.Duration;
import java.util.Collection;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** All that a node runs for devices, wired together. Thread-safe. */
public final class Edge implements AutoCloseable {
  private static final Duration TICK = Duration.ofSeconds(5);

  private final ThreadScheduler worker;
  private final LocalNode host;
  private final NodeSide node;
  private final PartitionEvents hostEvents;
  private final DeviceRegistry registry;
  private final Gateway gateway;
  private final Runnable refreshRooms;
  private final DeviceDirectory directory;
  private final Recorder recorder;

  /**
   * Starts the edge of a node.
   *
   * @param peers reaches other nodes, or other regions, by their names
   * @param conflicts what conflicts and decisions are towards the outside
   * @param executor for short work that follows commits
   * @param ended is given an error that ends one of the threads
   * @param maxFileBytes the size of the largest attachment; empty if the node stores none
   */
  public Edge(
      NodeConfig config,
      Partitions partitions,
      PeerQuestions peers,
      Collection<HostedType<?, ?, ?>> types,
      Conflicts conflicts,
      SyncMetrics metrics,
      MemoryBudget budget,
      Executor executor,
      CompletableFuture<Throwable> ended,
      UserGroups groups,
      OptionalLong maxFileBytes,
      LongSupplier wallMillis) {
    EdgeConfig edge = config.edge();
    Limits limits =
        new Limits(
            edge.maxWrites(),
            edge.maxWriteBytes(),
            (int) Math.min(config.maxBodyBytes(), Integer.MAX_VALUE),
            maxFileBytes.orElse(0));
    recorder = new Recorder(partitions, types);
    worker = new ThreadScheduler("edge", 2, ended);
    GatewayMemory memory = new GatewayMemory(budget);
    ScopeIndexes indexes = new ScopeIndexes(metrics, ended);
    host =
        new LocalNode(
            config,
            partitions,
            recorder,
            indexes,
            groups,
            maxFileBytes.isPresent(),
            memory,
            executor,
            worker);
    PartitionLayout layout = partitions.layout();
    Region region = partitions.region().orElse(null);
    DeviceEntries entries = DeviceEntries.of(host);
    if (region == null) {
      node = host;
    } else {
      new PartitionServices(region, host, new DeviceTypes(types))
          .start(new EntityCommands(host, conflicts));
      entries = new RemoteDeviceEntries(region, entries);
      node = new RegionNode(host, region, entries, wallMillis);
    }
    String name = region == null ? config.name() : region.worker();
    registry = new DeviceRegistry(layout, entries);
    PeerQuestions gateways = region == null ? peers : new WorkerQuestions(region);
    gateway =
        new Gateway(
            name,
            node,
            types,
            limits,
            conflicts,
            metrics,
            Pace.USUAL,
            edge,
            memory,
            gateways,
            executor);
    PartitionEvents events = PartitionEvents.of(gateway, layout);
    if (node instanceof RegionNode mirror) {
      mirror.serve(events);
    }
    hostEvents = region == null ? events : PartitionEvents.NONE;
    host.serve(hostEvents);
    groups.news().onLoss(gateway::reviewRooms);
    PeerQuestions regions = PeerQuestions.NONE;
    if (region == null) {
      refreshRooms = new RoomRelay(name, gateway.rooms(), peers, node::now, executor)::refresh;
    } else {
      Set<String> others = config.peers().stream().map(it -> it.name()).collect(Collectors.toSet());
      regions = new RegionQuestions(region, others, peers);
      refreshRooms =
          new RegionRooms(region, layout, gateway.rooms(), peers, node::now, executor)::refresh;
    }
    directory =
        new DeviceDirectory(
            name,
            gateway.sessions(),
            registry,
            gateways,
            regions,
            config.name(),
            node::now,
            executor);
    worker.repeat(TICK, TICK, () -> tick(node.now()));
  }

  /** Returns the way in for messages of devices. */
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
    return recorder;
  }

  private void tick(long now) {
    host.catchUp(hostEvents);
    gateway.expire(now);
    refreshRooms.run();
  }

  @Override
  public void close() {
    worker.shutdown();
    if (node instanceof RegionNode mirror) {
      mirror.close();
    }
    host.close();
  }
}
