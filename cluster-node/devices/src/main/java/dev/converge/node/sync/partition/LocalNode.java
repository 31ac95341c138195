package dev.converge.node.sync.partition;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.access.UserGroups;
import dev.converge.node.changes.RecentChanges;
import dev.converge.node.changes.ScopeIndexes;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.recording.Recorder;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.storage.NodeStorage;
import dev.converge.node.sync.registry.DeviceRecord;
import dev.converge.pekko.NodeClock;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.threads.Scheduler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * The partitions of this node as the gateway sees them. They share its threads and its memory.
 * Changes are tracked from the first device on, so a node without devices pays nothing for them.
 * Thread-safe.
 */
public final class LocalNode implements GatewayNode, AutoCloseable {
  /** The most entities whose last change is kept in memory, and the estimated heap of each. */
  private static final int RECENT = 100_000;

  private static final int RECENT_BYTES = 350;

  private static final long ROUND_MILLIS = 20;

  private final NodeConfig config;
  private final Partitions partitions;
  private final Recorder recorder;
  private final ScopeIndexes indexes;
  private final UserGroups groups;
  private final boolean hasFiles;
  private final int recentEach;
  private final Executor executor;
  private final Executor worker;
  private final Map<Integer, LocalPartition> attached = new ConcurrentHashMap<>();

  /** The clocks outlast their partitions, so that {@link #now} does not go back when one closes. */
  private final Map<Integer, NodeClock> clocks = new ConcurrentHashMap<>();

  private boolean isTracking;
  private volatile boolean isClosed;

  /**
   * Creates the view; it has no partitions before {@link #serve}.
   *
   * @param recentBytes the heap for the recent changes of all partitions
   * @param executor for short work that follows commits
   * @param worker for queries of the journals
   */
  public LocalNode(
      NodeConfig config,
      Partitions partitions,
      Recorder recorder,
      ScopeIndexes indexes,
      UserGroups groups,
      boolean hasFiles,
      long recentBytes,
      Executor executor,
      Executor worker) {
    this.config = config;
    this.partitions = partitions;
    this.recorder = recorder;
    this.indexes = indexes;
    this.groups = groups;
    this.hasFiles = hasFiles;
    int recent = (int) Math.min(RECENT, 1 + recentBytes / RECENT_BYTES);
    this.recentEach = Math.max(1, recent / partitions.layout().count());
    this.executor = executor;
    this.worker = worker;
  }

  /** Attaches to every partition that is open or opens later, and keeps a gateway informed. */
  public void serve(PartitionEvents gateway) {
    partitions.onOpen(partition -> attach(partition, gateway));
  }

  private void attach(Partition partition, PartitionEvents gateway) {
    int number = partition.id().number();
    gateway.opening(number);
    Path directory = NodeStorage.localDir(config, partition.id());
    indexes.release(directory);
    LocalPartition local;
    synchronized (this) {
      if (isClosed) {
        return;
      }
      local =
          new LocalPartition(
              partition,
              newRecent(partition.database().held()),
              indexes.create(directory, partition.database()),
              recentEach / 2,
              worker);
      local.records().follow(device -> executor.execute(() -> gateway.review(device::equals)));
      if (isTracking) {
        track(local);
      }
      clocks.put(number, partition.entities().clock());
      attached.put(number, local);
    }
    partition.onClose(() -> {
      detach(local, gateway);
      indexes.release(directory);
    });
  }

  /** Creates the recent changes of one partition, which begin after {@code held}. */
  public RecentChanges newRecent(VersionVector held) {
    return new RecentChanges(recentEach, held, executor);
  }

  private void detach(LocalPartition local, PartitionEvents gateway) {
    synchronized (this) {
      attached.remove(local.id().number(), local);
    }
    if (!isClosed) {
      gateway.reviewPartition(local.id().number());
    }
    indexes.stop(local.index());
  }

  /** Begins to track changes, unless they are tracked already. */
  public synchronized void track() {
    if (!isTracking && !isClosed) {
      attached.values().forEach(this::track);
      isTracking = true;
    }
  }

  private void track(LocalPartition local) {
    indexes.start(local.index());
    local.track();
  }

  /** Accounts for rows of which no listener was notified, as they may revoke devices. */
  public void catchUp(PartitionEvents gateway) {
    for (LocalPartition local : attached.values()) {
      if (local.catchUp()) {
        gateway.reviewPartition(local.id().number());
      }
    }
  }

  /** Runs a request in a partition; fails as unavailable if that is closed or closes meanwhile. */
  public <T> CompletableFuture<T> in(
      int number, Function<LocalPartition, CompletionStage<T>> request) {
    LocalPartition local = attached.get(number);
    if (local == null) {
      return CompletableFuture.failedFuture(unavailable(number));
    }
    return request
        .apply(local)
        .toCompletableFuture()
        .exceptionallyCompose(
            error -> CompletableFuture.failedFuture(isOpen(local) ? error : unavailable(number)));
  }

  @Override
  public PartitionLayout layout() {
    return partitions.layout();
  }

  @Override
  public Optional<GatewayPartition> find(int number) {
    return Optional.ofNullable(attached.get(number));
  }

  /** Leaves out the cause, which may name hosts and paths, as any device can read it. */
  @Override
  public PartitionUnavailableException unavailable(int number) {
    return new PartitionUnavailableException(number, "it is not open on this node");
  }

  /** Moves the clocks of all partitions up to the one that is ahead, as a device has only one. */
  @Override
  public long now() {
    long latest = 0;
    for (NodeClock clock : clocks.values()) {
      latest = Math.max(latest, clock.now().millis());
    }
    HybridTimestamp shared = new HybridTimestamp(latest, 0);
    for (NodeClock clock : clocks.values()) {
      clock.observe(shared);
      latest = Math.max(latest, clock.presentMillis());
    }
    return latest == 0 ? System.currentTimeMillis() : latest;
  }

  @Override
  public Executor executor() {
    return executor;
  }

  /** Follows the wall clock, so that the rounds of all nodes and workers tend to coincide. */
  @Override
  public void inNextRound(Runnable task) {
    Scheduler.on(executor)
        .later(Duration.ofMillis(ROUND_MILLIS - System.currentTimeMillis() % ROUND_MILLIS), task);
  }

  @Override
  public AccessRules rules() {
    return groups.rules();
  }

  @Override
  public UserGroups groups() {
    return groups;
  }

  @Override
  public boolean hasFiles() {
    return hasFiles;
  }

  @Override
  public Optional<Recorder> recording() {
    return Optional.of(recorder).filter(Recorder::isOn);
  }

  @Override
  public CompletionStage<DeviceRecord> device(String name) {
    track(); // every session begins with this call
    return in(layout().partitionOf(name), local -> local.records().find(name));
  }

  @Override
  public void close() {
    synchronized (this) {
      isClosed = true;
    }
    indexes.close();
  }
}
