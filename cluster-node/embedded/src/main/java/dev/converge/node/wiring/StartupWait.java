package dev.converge.node.wiring;

import dev.converge.node.cluster.internal.ClusterRuntime;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.internal.TimeFactor;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.replica.Partitions;
import dev.converge.replica.connection.LayoutMismatch;
import dev.converge.replica.connection.PeerConnections;
import dev.converge.replica.membership.state.ReplicasSettings;
import dev.converge.replica.threads.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Delays the start of a node for a few seconds, so that a started node accepts writes. */
public final class StartupWait {
  private static final Duration WRITE_GRACE = Duration.ofSeconds(4);
  private static final Duration PEER_GRACE = ReplicasSettings.DEFAULT.grace();
  private static final Duration JOIN_GRACE = Duration.ofSeconds(15);
  private static final Duration POLL = Duration.ofMillis(20);

  private final NodeConfig config;
  private final LocalPartitions partitions;
  private final PeerConnections connections;
  private final ClusterRuntime cluster;
  private final NodeFeatures features;
  private final Duration peerGrace;
  private final Scheduler scheduler;

  StartupWait(
      NodeConfig config,
      LocalPartitions partitions,
      PeerConnections connections,
      ClusterRuntime cluster,
      NodeFeatures features,
      TimeFactor factor,
      Scheduler scheduler) {
    this.config = config;
    this.partitions = partitions;
    this.connections = connections;
    this.cluster = cluster;
    this.features = features;
    this.peerGrace = factor.timeout(PEER_GRACE);
    this.scheduler = scheduler;
  }

  /**
   * Waits until writes are accepted. A node that has to join takes longer, and reports that. One
   * that needs peers which do not respond starts without them, because the program may be about to
   * start those. A peer with another layout shows itself during the same wait.
   */
  void awaitWrites() {
    long peersUntil = scheduler.nanoTime() + peerGrace.toNanos();
    await(
        WRITE_GRACE,
        () ->
            isWaitingForPeers()
                ? scheduler.nanoTime() - peersUntil >= 0
                : !refusesWrites()
                    && !isForming(config, partitions, connections)
                    && !(config.peers().isEmpty() && features.isLagging()));
  }

  private boolean isWaitingForPeers() {
    return partitions.open().stream().anyMatch(partition -> partition.replicas().set() == null)
        && !isForming(config, partitions, connections);
  }

  /** Waits until a worker has joined its region or has failed. */
  void awaitJoin(BooleanSupplier isSettled) {
    await(JOIN_GRACE, isSettled);
  }

  private void await(Duration limit, BooleanSupplier condition) {
    long end = scheduler.nanoTime() + limit.toNanos();
    while (!condition.getAsBoolean()
        && cluster.mismatchThatPreventsStartup().isEmpty()
        && end - scheduler.nanoTime() > 0) {
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  void requireSameLayout() throws StartupException {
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
  public void awaitSuccessors(Duration limit) {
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

  /** Returns whether a replica set is about to form, because all peers are connected. */
  static boolean isForming(NodeConfig config, Partitions partitions, PeerConnections connections) {
    return partitions.open().stream().anyMatch(partition -> partition.replicas().set() == null)
        && config.peers().stream().allMatch(peer -> connections.isUp(peer.name()));
  }
}
