package dev.converge.node.sync.region;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Lineage;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.changes.RecentChanges;
import dev.converge.node.changes.TimedPositions;
import dev.converge.node.changes.remote.CoalescedCall;
import dev.converge.node.changes.remote.SyncServices;
import dev.converge.node.sync.partition.PartitionEvents;
import dev.converge.node.sync.region.PartitionServices.Header;
import dev.converge.node.sync.region.PartitionStatus.WithTails;
import dev.converge.node.sync.registry.DeviceEntity;
import dev.converge.pekko.NodeClock;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.remote.Empty;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Subscription;
import dev.converge.replica.threads.Scheduler;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Follows one partition for all sessions of a worker, and keeps its {@link RemotePartition}. The
 * long poll only says that something has changed; the status is fetched by one call at a time, so
 * it is applied in order. Thread-safe; nothing blocks.
 */
final class PartitionMirror implements AutoCloseable {
  /** Devices choose the logs that they name, so only the latest are asked about. */
  private static final int MOST_ORIGINS = 200;

  /** A status does not show the retirement of a suspended member. */
  private static final long LINEAGE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final String DEVICES = Keys.key(DeviceEntity.TYPE.name(), "");

  private final PartitionId id;
  private final Region region;
  private final ResponseWires responseWires;
  private final NodeClock clock;
  private final Function<VersionVector, RecentChanges> newRecent;
  private final Executor executor;
  private final PartitionEvents events;
  private final CoalescedCall<RemotePartition> round;
  private final Subscription subscription;
  private final AtomicBoolean wantsFinality = new AtomicBoolean();

  /** Guarded by itself. */
  private final Set<ReplicaId> origins = new LinkedHashSet<>();

  private volatile @Nullable RemotePartition current;
  private volatile Lineage lineage = Lineage.NONE;

  /** The logs of the status for which the lineage was last requested, and the time of that. */
  private volatile Map<ReplicaId, PartitionStatus.LogEnd> lineageLogs = Map.of();

  private volatile long lineageAt;

  /** Whether the last call has failed. Requests do not wait then; the next poll retries. */
  private volatile boolean isDown;

  /**
   * Creates a mirror that does nothing until it is started.
   *
   * @param clock is kept ahead of the host's
   * @param newRecent creates the changes that follow a position
   */
  PartitionMirror(
      PartitionId id,
      Region region,
      ResponseWires responseWires,
      NodeClock clock,
      Function<VersionVector, RecentChanges> newRecent,
      Executor executor,
      PartitionEvents events) {
    this.id = id;
    this.region = region;
    this.responseWires = responseWires;
    this.clock = clock;
    this.newRecent = newRecent;
    this.executor = executor;
    this.events = events;
    this.round = new CoalescedCall<>(this::fetch, executor);
    this.subscription = new Subscription(this::poll, SyncServices.POLLING, Scheduler.on(executor));
  }

  /** Begins to follow; completes when the first call has ended. */
  CompletionStage<Boolean> start() {
    return refresh().whenComplete((_, _) -> subscription.start());
  }

  private CompletionStage<?> poll() {
    RemotePartition partition = current;
    if (partition == null) {
      return round.next();
    }
    CompletionStage<?> changed = partition.nextChange();
    // Only the status decides whether the partition is down; a failed poll delays the next one.
    return changed
        .handle((_, _) -> true)
        .thenCompose(_ -> round.next())
        .thenCompose(_ -> changed.thenApply(_ -> true));
  }

  /** Returns the partition, unless it is unreachable. */
  Optional<RemotePartition> current() {
    return Optional.ofNullable(current);
  }

  boolean isCurrent(RemotePartition partition) {
    return current == partition;
  }

  /** Completes once the partition shows all that its host had at the call, or is closed. */
  CompletionStage<Boolean> refresh() {
    return isDown
        ? CompletableFuture.completedFuture(false)
        : round.next().handle((_, error) -> error == null);
  }

  /** Makes the following statuses describe these logs, even if the partition lacks them. */
  void askAbout(VersionVector rows) {
    synchronized (origins) {
      for (ReplicaId origin : rows.entries().keySet()) {
        origins.remove(origin);
        origins.add(origin);
        if (origins.size() > MOST_ORIGINS) {
          origins.remove(origins.iterator().next());
        }
      }
    }
  }

  void requestFinality() {
    if (!wantsFinality.getAndSet(true)) {
      var unused = refresh();
    }
  }

  void observe(Header header) {
    clock.observe(new HybridTimestamp(header.held().time(), 0));
  }

  private CompletionStage<RemotePartition> fetch() {
    List<ReplicaId> named;
    synchronized (origins) {
      named = List.copyOf(origins);
    }
    RemotePartition before = current;
    boolean finality = wantsFinality.getAndSet(false);
    VersionVector none = VersionVector.empty();
    PartitionStatus.Request request =
        before == null
            ? new PartitionStatus.Request(0, new TimedPositions(none, 0), none, named, finality)
            : before.request(named, finality);
    long requestedAt = System.nanoTime();
    return PartitionServices.STATUS
        .call(region, id.number(), request)
        .thenCompose(
            reply -> fetchLineage(reply.body().status(), requestedAt).thenApply(_ -> reply))
        .thenApply(reply -> apply(reply.header(), reply.body(), requestedAt))
        .whenComplete((_, error) -> {
          if (error != null) {
            lost();
          }
        });
  }

  Lineage lineage() {
    return lineage;
  }

  /** Never fails: without a lineage, cursors merely stay long. */
  private CompletionStage<?> fetchLineage(PartitionStatus status, long now) {
    if (status.ends().values().stream().allMatch(end -> end.cutOff() == Long.MAX_VALUE)
        || (status.ends().equals(lineageLogs) && now - lineageAt < LINEAGE_NANOS)) {
      return CompletableFuture.allOf();
    }
    lineageLogs = status.ends();
    lineageAt = now;
    return PartitionServices.LINEAGE
        .call(region, id.number(), Empty.VALUE)
        .thenAccept(reply -> lineage = reply.body())
        .handle((_, _) -> true);
  }

  private RemotePartition apply(Header header, WithTails body, long requestedAt) {
    PartitionStatus status = body.status();
    observe(header);
    RemotePartition before = current;
    if (before != null && before.update(header, body, requestedAt)) {
      review(status.changes().newest());
      return before;
    }
    RecentChanges recent = newRecent.apply(status.changes().upTo());

    RemotePartition next =
        new RemotePartition(id, this, region, responseWires, recent, header, body, requestedAt);
    boolean isReopened = before != null || isDown;
    if (isReopened) {
      current = null;
      events.opening(id.number());
    }
    current = next;
    isDown = false;
    if (isReopened) {
      reviewAll();
    }
    return next;
  }

  private void lost() {
    boolean wasOpen = current != null;
    isDown = true;
    current = null;
    if (wasOpen) {
      reviewAll();
    }
  }

  /** Has the sessions checked whose entries have changed; null stands for unknown changes. */
  private void review(@Nullable Map<String, VersionVector> changed) {
    if (changed == null) {
      reviewAll();
      return;
    }
    Set<String> devices =
        changed.keySet().stream()
            .filter(key -> key.startsWith(DEVICES))
            .map(Keys::idOf)
            .collect(Collectors.toSet());
    if (!devices.isEmpty()) {
      executor.execute(() -> events.review(devices::contains));
    }
  }

  private void reviewAll() {
    executor.execute(() -> events.reviewPartition(id.number()));
  }

  @Override
  public void close() {
    subscription.close();
  }
}
