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
import dev.converge.pekko.threads.Worker;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** All that a node runs for devices, wired together. Thread-safe. */
public final class Edge implements AutoCloseable {
  private static final Duration TICK = Duration.ofSeconds(5);

  private final Worker worker;
  private final LocalNode node;
  private final DeviceRegistry registry;
  private final Gateway gateway;
  private final RoomRelay relay;
  private final DeviceDirectory directory;
  private final Recorder recorder;

  /**
   * Starts the edge of a node.
   *
   * @param peers reaches other nodes by their names
   * @param conflicts what conflicts and decisions are towards the outside
   * @param executor for short work that follows commits
   * @param ended is given an error that ends one of the threads
   * @param hasFiles whether the node stores attachments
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
      boolean hasFiles) {
    EdgeConfig edge = config.edge();
    Limits limits =
        new Limits(
            edge.maxWrites(),
            edge.maxWriteBytes(),
            (int) Math.min(config.maxBodyBytes(), Integer.MAX_VALUE));
    recorder = new Recorder(partitions, types);
    worker = new Worker("edge", 2, ended);
    GatewayMemory memory = new GatewayMemory(budget);
    ScopeIndexes indexes = new ScopeIndexes(metrics, ended);
    node =
        new LocalNode(
            config, partitions, recorder, indexes, groups, hasFiles, memory, executor, worker);
    registry = new DeviceRegistry(node);
    gateway =
        new Gateway(
            config.name(), node, types, limits, conflicts, metrics, Pace.USUAL, edge, memory);
    node.serve(gateway);
    groups.news().onLoss(gateway::reviewRooms);
    gateway.connect(peers, executor);
    relay = new RoomRelay(config.name(), gateway.rooms(), peers, node::now, executor);
    directory =
        new DeviceDirectory(
            config.name(), gateway.sessions(), registry, peers, node::now, executor);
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
    node.catchUp(gateway);
    gateway.expire(now);
    relay.refresh();
  }

  @Override
  public void close() {
    worker.shutdown();
    node.close();
  }
}
