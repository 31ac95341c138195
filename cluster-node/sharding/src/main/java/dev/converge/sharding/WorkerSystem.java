package dev.converge.sharding;

import dev.converge.node.region.RegionMember;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.ScalaStages;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.ddata.DistributedData;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.pattern.Patterns;
import org.slf4j.Logger;

/**
 * One actor system of a worker, from its start until it leaves the cluster or is removed from it.
 * Thread-safe.
 */
final class WorkerSystem {
  private static final Logger LOG = Loggers.of(WorkerSystem.class);

  // Together below the default stop timeout. Partitions that remain are closed all the same.
  private static final Duration HANDOVER_LIMIT = Duration.ofSeconds(5);
  private static final Duration CALLERS_LIMIT = Duration.ofSeconds(2);
  private static final Duration LEAVE_LIMIT = Duration.ofSeconds(4);

  final Exchange exchange;
  final Directory directory;

  /** Completes with the reason if this worker must not be a member; see {@link ReleaseGuard}. */
  final CompletableFuture<String> refusal;

  private final ActorSystem<Void> system;
  private final Cluster cluster;
  private final ActorRef proxy;
  private final ActorRef shardRegion;

  /** Starts an actor system, which has not joined yet. Blocks. */
  static WorkerSystem start(
      String name,
      ActorSystemSetup setup,
      Exchange.Ends ends,
      Consumer<ActorSystem<Void>> program) {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), name, setup);
    boolean isStarted = false;
    try {
      WorkerSystem workerSystem = new WorkerSystem(system, ends);
      program.accept(system);
      isStarted = true;
      return workerSystem;
    } finally {
      if (!isStarted) {
        system.terminate();
      }
    }
  }

  private WorkerSystem(ActorSystem<Void> system, Exchange.Ends ends) {
    this.system = system;
    cluster = Cluster.get(system.classicSystem());
    if (!system.settings().config().hasPath(RegionMember.DEDICATED)) {
      // A plugin that uses it on one worker needs a replica on the others.
      DistributedData.get(system.classicSystem());
    }
    refusal = ReleaseGuard.start(system.classicSystem());
    directory = new Directory(system.classicSystem());
    proxy = PartitionActor.startProxy(system.classicSystem());
    exchange = new Exchange(system.classicSystem(), ends, proxy);
    shardRegion = PartitionActor.startRegion(system.classicSystem(), ends, exchange.endpoint());
  }

  String address() {
    return cluster.selfAddress().toString();
  }

  /** Returns whether it has joined a cluster, and has not been removed. */
  boolean isMember() {
    MemberStatus status = cluster.selfMember().status();
    return !cluster.isTerminated()
        && !status.equals(MemberStatus.removed())
        && !status.equals(MemberStatus.down());
  }

  boolean hasEnded() {
    return system.whenTerminated().isCompleted();
  }

  void found() {
    cluster.join(cluster.selfAddress());
  }

  void join(List<String> members) {
    cluster.joinSeedNodes(members.stream().map(AddressFromURIString::parse).toList());
  }

  /** Lets the coordinator move all partitions to other workers, and waits for that. */
  void handOver() {
    handOver(HANDOVER_LIMIT);
  }

  /**
   * Works like {@link #handOver()} for a worker that stops, within what its stop timeout allows.
   */
  void handOverToStop() {
    handOver(system.settings().config().getDuration("converge-region-handover"));
  }

  private void handOver(Duration limit) {
    if (isMember()) {
      await(
          ScalaStages.plain(
              Patterns.gracefulStop(shardRegion, limit, ShardRegion.gracefulShutdownInstance())),
          limit,
          "hand all partitions over");
    }
  }

  /** Leaves the cluster and terminates the actor system. Blocks. */
  void leave() {
    if (isMember()) {
      CompletableFuture.allOf(
              directory
                  .others()
                  .map(it -> exchange.announceLeaving(it, CALLERS_LIMIT).toCompletableFuture())
                  .toArray(CompletableFuture<?>[]::new))
          .join();
    }
    // Pekko would wait for it to deliver its buffer, which the last worker cannot.
    system.classicSystem().stop(proxy);
    system.terminate();
    CompletionStage<?> terminated = ScalaStages.plain(system.getWhenTerminated());
    if (!await(terminated, LEAVE_LIMIT, "leave the cluster")) {
      // Leaving waits for unreachable members; the others then remove this one as a failed member.
      cluster.down(cluster.selfAddress());
      await(terminated, LEAVE_LIMIT.dividedBy(2), "terminate its actor system");
    }
  }

  private static boolean await(CompletionStage<?> stage, Duration limit, String what) {
    try {
      stage.toCompletableFuture().copy().orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS).join();
      return true;
    } catch (CompletionException e) {
      LOG.warn("the worker did not {} within {} s", what, limit.toSeconds());
      return false;
    }
  }
}
