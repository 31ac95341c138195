package dev.converge.node.sync.region;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.access.UserGroups;
import dev.converge.node.changes.LogPositions;
import dev.converge.node.changes.remote.SyncServices;
import dev.converge.node.recording.Recorder;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.sync.partition.Commands;
import dev.converge.node.sync.partition.EntityCommands;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.partition.GatewayPartition;
import dev.converge.node.sync.partition.LocalNode;
import dev.converge.node.sync.partition.PartitionEvents;
import dev.converge.node.sync.registry.DeviceEntries;
import dev.converge.node.sync.registry.DeviceRecord;
import dev.converge.pekko.NodeClock;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.remote.Region;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The partitions of a region as a worker's gateway sees them. Those that the worker hosts itself
 * are reached like the others, so that a move changes nothing for a session. They are followed from
 * the first device on. Thread-safe.
 */
public final class RegionNode implements GatewayNode, AutoCloseable {
  private final LocalNode host;
  private final Region region;
  private final DeviceEntries entries;
  private final NodeClock clock;
  private volatile List<PartitionMirror> mirrors = List.of();
  private @Nullable CompletableFuture<Void> started;

  /**
   * Creates the view; it has no partitions before {@link #serve}.
   *
   * @param host the partitions that are open on this worker
   */
  public RegionNode(LocalNode host, Region region, DeviceEntries entries, LongSupplier wallMillis) {
    this.host = host;
    this.region = region;
    this.entries = entries;
    this.clock = new NodeClock(wallMillis);
  }

  public void serve(PartitionEvents events) {
    ResponseWires responseWires = new ResponseWires();
    mirrors =
        IntStream.range(0, layout().count())
            .mapToObj(layout()::id)
            .map(id ->
                new PartitionMirror(
                    id, region, responseWires, clock, host::newRecent, executor(), events))
            .toList();
  }

  private synchronized CompletableFuture<Void> start() {
    if (started == null) {
      started = allOf(mirrors.stream().map(PartitionMirror::start));
    }
    return started;
  }

  private static CompletableFuture<Void> allOf(Stream<CompletionStage<Boolean>> stages) {
    return CompletableFuture.allOf(
        stages.map(CompletionStage::toCompletableFuture).toArray(CompletableFuture[]::new));
  }

  @Override
  public CompletionStage<Void> refresh(Set<Integer> partitions, VersionVector named) {
    Set<Integer> due = new TreeSet<>(partitions);
    LogPositions.byPartition(layout(), named)
        .forEach((number, rows) -> {
          if (find(number).filter(open -> open.held().covers(rows)).isEmpty()) {
            mirrors.get(number).askAbout(rows);
            due.add(number);
          }
        });
    return allOf(due.stream().map(number -> mirrors.get(number).refresh()));
  }

  @Override
  public boolean isMirror() {
    return true;
  }

  @Override
  public Commands commands(EntityCommands local) {
    return new ForwardedCommands(this, local);
  }

  /** Returns a partition, or throws if it is unreachable. */
  RemotePartition require(int number) {
    return mirrors.get(number).current().orElseThrow(() -> unavailable(number));
  }

  @Override
  public PartitionLayout layout() {
    return host.layout();
  }

  @Override
  public Optional<GatewayPartition> find(int number) {
    return mirrors.get(number).current().map(GatewayPartition.class::cast);
  }

  @Override
  public PartitionUnavailableException unavailable(int number) {
    return SyncServices.unavailable(number);
  }

  /**
   * Is never behind an event that a host has reported. The hosts' clocks are not advanced in
   * return, so that one worker with a wrong clock does not affect every partition.
   */
  @Override
  public long now() {
    return clock.now().millis();
  }

  @Override
  public Executor executor() {
    return host.executor();
  }

  @Override
  public void inNextRound(Runnable task) {
    host.inNextRound(task);
  }

  @Override
  public AccessRules rules() {
    return host.rules();
  }

  @Override
  public UserGroups groups() {
    return host.groups();
  }

  @Override
  public boolean hasFiles() {
    return host.hasFiles();
  }

  @Override
  public Optional<Recorder> recording() {
    return host.recording();
  }

  /** Fails while the entry's partition is not followed, since no revocation would arrive. */
  @Override
  public CompletionStage<DeviceRecord> device(String name) {
    int number = layout().partitionOf(name);
    return start() // every session begins with this call
        .thenCompose(_ -> entries.find(require(number).id().number(), name))
        .exceptionallyCompose(_ -> CompletableFuture.failedFuture(unavailable(number)));
  }

  @Override
  public void close() {
    mirrors.forEach(PartitionMirror::close);
  }
}
