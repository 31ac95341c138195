package dev.converge.sharding;

import dev.converge.node.config.internal.TimeFactor;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.region.LeaseTable;
import dev.converge.node.region.Leases;
import dev.converge.node.region.RegionProvider;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Scheduler;
import dev.converge.replica.threads.ThreadScheduler;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps a worker in its region's cluster: it registers, joins or founds the cluster, and starts a
 * new actor system when the last one has ended. Pekko alone removes other members. Thread-safe.
 */
final class RegionJoiner {
  private static final Logger LOG = Loggers.of(RegionJoiner.class);
  private static final String FOUNDING = "founding";

  /** The fact that lists the servers after the first which respond to a worker. */
  static final String SERVERS = "servers/1";

  private static final Duration TICK = Duration.ofMillis(200);
  private static final Duration RENEWAL = Duration.ofSeconds(1);
  private static final Duration JOIN_WARNING = Duration.ofSeconds(30);

  /** Longer than a removed member's row lives, so that such a row is not taken for a cluster. */
  private static final Duration SECOND_CLUSTER = LeaseTable.DURATION.plusSeconds(4);

  /** Longer than the workers differ in noticing that a database is back. */
  private static final Duration ALONE_WITHOUT_DATABASE = Duration.ofSeconds(4);

  private static final Duration STOP_LIMIT = Duration.ofSeconds(2);

  private final RegionProvider.Parts parts;
  private final Scheduler clock;
  private final TimeFactor time;
  private final Duration lease;
  private final String worker;
  private final Supplier<WorkerSystem> newSystem;
  private final WorkerRegistry registry;
  private final ThreadScheduler thread;
  private volatile WorkerSystem workerSystem;
  private volatile long renewedAt;
  private volatile boolean isLeaving;

  // Confined to the thread.
  private final SustainedCondition unjoined = new SustainedCondition(JOIN_WARNING);
  private final SustainedCondition apart;
  private final SustainedCondition alone;
  private final SustainedCondition cutOff;
  private final BooleanSupplier hasUnserved;

  /** The servers that this worker must reach before it joins again. */
  private Set<String> awaitedServers = Set.of();

  private final Seeds seeds;
  private Leases.@Nullable Held founding;
  private boolean isRegisteredAsMember;
  private boolean hasWarned;
  private boolean hasLostSystem;

  /** Starts the first actor system and registers the worker. Blocks. */
  RegionJoiner(
      RegionProvider.Parts parts, BooleanSupplier hasUnserved, Supplier<WorkerSystem> newSystem)
      throws StartupException {
    this.hasUnserved = hasUnserved;
    this.parts = parts;
    this.clock = parts.scheduler();
    this.time = parts.time();
    this.lease = time.timeout(LeaseTable.DURATION);
    this.apart = new SustainedCondition(time.timeout(SECOND_CLUSTER));
    this.alone = new SustainedCondition(time.timeout(ALONE_WITHOUT_DATABASE));
    this.cutOff = new SustainedCondition(time.timeout(ALONE_WITHOUT_DATABASE));
    this.seeds = new Seeds(time);
    this.worker = parts.settings().worker();
    this.newSystem = newSystem;
    this.registry = new WorkerRegistry(worker, parts.first(), lease);
    this.workerSystem = newSystem.get();
    try {
      register();
    } catch (StartupException e) {
      workerSystem.leave();
      registry.close();
      throw e;
    }
    this.thread = new ThreadScheduler("converge-region", 1, parts.ended());
    thread.repeat(Duration.ZERO, time.interval(TICK), this::tick);
  }

  /** Waits for the row of a crashed predecessor to expire. */
  private void register() throws StartupException {
    long end = clock.nanoTime() + lease.plus(time.timeout(RENEWAL)).toNanos();
    try {
      registry.prepare();
      while (!renew(false)) {
        if (clock.nanoTime() - end > 0) {
          throw new StartupException(worker + " cannot start: " + nameTaken());
        }
        LockSupport.parkNanos(TICK.toNanos());
      }
    } catch (SQLException e) {
      throw new StartupException(
          worker + " cannot start: it cannot register at " + parts.first() + ": " + e.getMessage(),
          e);
    }
  }

  private static String nameTaken() {
    return "a running worker of the region has the same name; give each worker its own converge.node.name";
  }

  private boolean renew(boolean isMember) throws SQLException {
    long askedAt = clock.nanoTime();
    if (!registry.renew(workerSystem.address(), isMember)) {
      return false;
    }
    renewedAt = askedAt;
    isRegisteredAsMember = isMember;
    return true;
  }

  WorkerSystem workerSystem() {
    return workerSystem;
  }

  /** Returns whether the first database has responded within the duration of a lease. */
  boolean hasDatabase() {
    return clock.nanoTime() - renewedAt < lease.toNanos();
  }

  private void tick() {
    if (workerSystem.refusal.isDone()) {
      parts.ended().complete(new IllegalStateException(workerSystem.refusal.join()));
      return;
    }
    if (workerSystem.hasEnded()) {
      replaceSystem();
    }
    boolean isMember = workerSystem.isMember();
    try {
      if (!isMember
          || !isRegisteredAsMember
          || clock.nanoTime() - renewedAt > time.timeout(RENEWAL).toNanos()) {
        attend(isMember);
      }
    } catch (SQLException e) {
      LOG.debug("{} cannot renew its registration", worker, e);
      seeds.databaseFailed();
    }
    if (alone.hasLasted(
        isMember && !hasDatabase() && workerSystem.directory.anyHasDatabase(), clock.nanoTime())) {
      LOG.warn(
          "{} is leaving the region until it reaches {} again, as other workers do",
          worker,
          parts.first());
      workerSystem.handOver();
      workerSystem.leave();
    } else {
      leaveIfCutOff(isMember);
    }
  }

  /**
   * Gives up all partitions if some cannot be served, and another worker reaches every server that
   * this one does and more. Pekko's allocation cannot keep single partitions off a worker.
   */
  private void leaveIfCutOff(boolean isMember) {
    Set<String> own = parts.otherServers().get();
    Optional<Set<String>> more =
        !isMember || !hasUnserved.getAsBoolean()
            ? Optional.empty()
            : workerSystem
                .directory
                .factsOfOthers(SERVERS)
                .map(fact -> fact.isEmpty() ? Set.<String>of() : Set.of(fact.split(" ")))
                .filter(theirs -> theirs.containsAll(own) && theirs.size() > own.size())
                .findFirst();
    if (cutOff.hasLasted(more.isPresent(), clock.nanoTime())) {
      LOG.warn(
          "{} is leaving the region until it reaches all of its database servers again, as other"
              + " workers do",
          worker);
      awaitedServers = more.orElseThrow();
      workerSystem.handOver();
      workerSystem.leave();
    }
  }

  private void replaceSystem() {
    if (isLeaving) {
      return;
    }
    if (!hasLostSystem) {
      LOG.warn("{} is no longer a member of its region, and is joining it again", worker);
    }
    releaseFounding();
    seeds.systemReplaced();
    hasWarned = false;
    try {
      workerSystem = newSystem.get();
      hasLostSystem = false;
      if (thread.isShutdown()) {
        workerSystem.leave(); // close() has not waited for it
      }
    } catch (Exception e) { // Scala throws checked exceptions without declaring them
      if (!hasLostSystem) {
        LOG.error("{} cannot start its actor system, and will retry: {}", worker, e.toString());
      }
      hasLostSystem = true;
    }
  }

  private void attend(boolean isMember) throws SQLException {
    if (!renew(isMember)) {
      parts.ended().complete(new IllegalStateException(nameTaken()));
      return;
    }
    List<String> members = registry.members();
    long now = clock.nanoTime();
    if (isMember) {
      releaseFounding(); // only now that the row shows the cluster
    } else if (!isLeaving && !hasLostSystem && awaitedServers.isEmpty()) {
      join(members);
    }
    // Without other members, some partitions are better than none.
    if (members.isEmpty() || parts.otherServers().get().containsAll(awaitedServers)) {
      awaitedServers = Set.of();
    }
    if (unjoined.hasLasted(!isMember && awaitedServers.isEmpty(), now) && !hasWarned) {
      hasWarned = true;
      LOG.warn(
          "{} has not joined its region yet; check that it and {} reach each other. Workers on different hosts require TLS",
          workerSystem.address(),
          members);
    }
    // A long pause or outage can leave two clusters. The leases keep that safe; this ends it.
    if (apart.hasLasted(
        isMember && !members.isEmpty() && !workerSystem.directory.isMember(members.get(0)), now)) {
      LOG.warn("{} is leaving its cluster to join the older one of {}", worker, members.get(0));
      workerSystem.handOver();
      workerSystem.leave();
    }
  }

  private void join(List<String> members) throws SQLException {
    if (founding != null) {
      return;
    }
    String own = workerSystem.address();
    List<String> chosen = seeds.choose(own, members, registry.renewals(), clock.nanoTime());
    if (chosen.contains(own)) {
      found();
    } else if (!chosen.isEmpty()) {
      workerSystem.join(chosen);
    }
  }

  private void found() throws SQLException {
    founding = parts.leases().acquire(FOUNDING).orElse(null);
    if (founding != null) {
      boolean isFirst = false;
      try {
        // The previous holder may have founded a cluster since the rows were read.
        isFirst = registry.members().isEmpty();
      } finally {
        if (isFirst) {
          workerSystem.found();
        } else {
          releaseFounding();
        }
      }
    }
  }

  private void releaseFounding() {
    if (founding != null) {
      founding.release();
      founding = null;
    }
  }

  /** Hands the partitions over, and does not join again. The last worker keeps them. Blocks. */
  void handOver() {
    isLeaving = true;
    if (workerSystem.directory.hasSuccessor()) {
      workerSystem.handOverToStop();
    }
  }

  /** Leaves the cluster. Blocks. */
  void close() {
    isLeaving = true;
    thread.shutdown();
    try {
      // It may be starting an actor system, which has to end too.
      thread.awaitTermination(STOP_LIMIT.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    workerSystem.leave();
    releaseFounding();
    if (hasDatabase()) {
      registry.withdraw();
    }
    registry.close();
  }
}
