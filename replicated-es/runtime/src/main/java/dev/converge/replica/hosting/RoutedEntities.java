package dev.converge.replica.hosting;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.FinalFeed;
import dev.converge.pekko.NodeClock;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.pekko.ReplicaNames;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.entity.EntityRoute;
import dev.converge.replica.entity.LocalBatch;
import dev.converge.replica.entity.RoutedRef;
import dev.converge.replica.threads.Backlog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * The entities of all partitions of a node. It looks a partition up for each call, and keeps what
 * must outlast a partition's reopening. Thread-safe.
 */
public final class RoutedEntities implements EntityPlacement {
  /** How long subscriptions wait for a closed partition before they fail. */
  public static final Duration REOPENING_LIMIT = Duration.ofSeconds(30);

  private final Partitions partitions;
  private final List<EntityRoute> routes = new ArrayList<>();
  private final ReplicaNames names;
  private final FinalFeed feed;
  private final boolean isWorker;
  private final Backlog backlog = new Backlog();

  /** The partition that {@link #compareNext} is in. */
  private final AtomicInteger comparing = new AtomicInteger();

  // Guarded by this. A partition is attached before Partitions.find returns it.
  private final Set<PartitionEntities> attached = new HashSet<>();
  private final Map<String, String> declared = new HashMap<>();
  private boolean isStopped;

  private volatile @Nullable Common common;

  /** What all partitions of a node have in common, taken from the first one that opens. */
  private record Common(ReplicaId self, NodeClock clock) {}

  private RoutedEntities(
      Partitions partitions,
      FinalFeed feed,
      Duration reopeningLimit,
      ReplicaNames names,
      boolean isWorker) {
    this.partitions = partitions;
    this.names = names;
    this.feed = feed;
    this.isWorker = isWorker;
    for (int i = 0; i < partitions.layout().count(); i++) {
      int number = i;
      routes.add(
          new EntityRoute(
              partitions.layout().id(number),
              () -> own(partitions.get(number)).hosting(),
              reopeningLimit));
    }
  }

  public static RoutedEntities over(
      Partitions partitions, FinalFeed feed, Duration reopeningLimit) {
    ReplicaNames names = new ReplicaNames(List.of(), partitions.layout().count());
    return new RoutedEntities(partitions, feed, reopeningLimit, names, false).started();
  }

  /** Returns the entities of the partitions that a worker hosts. */
  public static RoutedEntities ofWorker(Partitions partitions, FinalFeed feed, ReplicaNames names) {
    return new RoutedEntities(partitions, feed, REOPENING_LIMIT, names, true).started();
  }

  private RoutedEntities started() {
    partitions.onOpen(this::opened);
    return this;
  }

  private static PartitionEntities own(Partition partition) {
    return partition.entities().own();
  }

  private static PartitionView view(Partition partition) {
    return new LocalView(own(partition));
  }

  private void opened(Partition partition) {
    PartitionEntities entities = own(partition);
    EntityRoute route = routes.get(partition.id().number());
    entities.names().shareWith(names);
    attach(entities);
    route.opened(entities.hosting());
    partition.onClose(() -> {
      entities.closing();
      route.closed(entities.hosting());
      detach(entities);
    });
  }

  private synchronized void attach(PartitionEntities entities) {
    if (common == null) {
      common =
          new Common(ReplicaId.of(entities.node()), new NodeClock(entities.clock().wallMillis()));
    }
    attached.add(entities);
    backlog.include(entities.backlog());
    declared.forEach(entities::declareSettings);
    if (isStopped) {
      entities.stop();
    }
  }

  private synchronized void detach(PartitionEntities entities) {
    attached.remove(entities);
    backlog.exclude(entities.backlog());
  }

  private Common common() {
    Common known = common;
    if (known == null) {
      throw new PartitionUnavailableException(0, partitions.closedBecause(0));
    }
    return known;
  }

  @Override
  public PartitionView at(String id) {
    return view(partitions.of(id));
  }

  @Override
  public List<PartitionView> spanning(String prefix) {
    return partitions.covering(prefix).stream().map(RoutedEntities::view).toList();
  }

  @Override
  public List<PartitionEntities> open() {
    return partitions.open().stream().map(RoutedEntities::own).toList();
  }

  @Override
  public <C, E, S> EntityRef<C, E, S> get(EntityType<C, E, S> type, String id) {
    return new RoutedRef<>(routes.get(partitions.layout().partitionOf(id)), type, id);
  }

  @Override
  public CompletionStage<LocalBatch.Outcome> runHere(List<LocalBatch.Part<?, ?, ?>> batch) {
    return own(partitions.of(batch.get(0).id())).runHere(batch);
  }

  @Override
  public Optional<Partitions> partitions() {
    return Optional.of(partitions);
  }

  @Override
  public ReplicaId self() {
    return common().self();
  }

  @Override
  public NodeClock clock() {
    NodeClock clock = common().clock();
    open().forEach(entities -> clock.observe(entities.clock().now()));
    return clock;
  }

  @Override
  public ReplicaNames names() {
    return names;
  }

  @Override
  public FinalFeed feed() {
    return feed;
  }

  @Override
  public Backlog backlog() {
    return backlog;
  }

  @Override
  public synchronized void declareSettings(String type, String settings) {
    declared.put(type, settings);
    attached.forEach(entities -> entities.declareSettings(type, settings));
  }

  @Override
  public synchronized void reload() {
    attached.forEach(PartitionEntities::reload);
  }

  @Override
  public CompletionStage<Optional<String>> compareNext() {
    int number = comparing.get();
    int next = (number + 1) % routes.size();
    Optional<Partition> partition = partitions.find(number);
    if (partition.isEmpty()) {
      // Move on, so that a closed partition does not stop the comparison of the others.
      comparing.compareAndSet(number, next);
      if (isWorker) { // its host compares it
        return next == 0 ? CompletableFuture.completedFuture(Optional.empty()) : compareNext();
      }
      return CompletableFuture.failedFuture(
          new PartitionUnavailableException(number, partitions.closedBecause(number)));
    }
    return own(partition.get())
        .compareNext()
        .thenCompose(key -> {
          if (key.isEmpty()) {
            comparing.compareAndSet(number, next);
            if (next != 0) {
              return compareNext();
            }
          }
          return CompletableFuture.completedFuture(key);
        });
  }

  @Override
  public CompletionStage<Done> stop() {
    List<PartitionEntities> running;
    synchronized (this) {
      isStopped = true;
      running = List.copyOf(attached);
    }
    routes.forEach(EntityRoute::stop);
    return CompletableFuture.allOf(
            running.stream()
                .map(entities -> entities.stop().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> Done.getInstance());
  }
}
