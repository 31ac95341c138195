package dev.converge.replica.region;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.FinalFeed;
import dev.converge.pekko.NodeClock;
import dev.converge.pekko.ReplicaNames;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.batch.Batch;
import dev.converge.replica.Partitions;
import dev.converge.replica.entity.LocalBatch;
import dev.converge.replica.feed.FeedPageReader;
import dev.converge.replica.hosting.EntityPlacement;
import dev.converge.replica.hosting.PartitionEntities;
import dev.converge.replica.hosting.PartitionView;
import dev.converge.replica.hosting.RoutedEntities;
import dev.converge.replica.remote.Region;
import dev.converge.replica.threads.Backlog;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.apache.pekko.Done;

/**
 * The entities of a whole region, as one of its workers reaches them. What concerns a process, such
 * as its backlog and status, covers the partitions that are hosted here. Thread-safe.
 */
public final class RegionEntities implements EntityPlacement {
  private final Partitions partitions;
  private final RoutedEntities here;
  private final List<PartitionRoute> routes;
  private final List<PartitionView> views;
  private final RefServices<?, ?, ?> refServices;
  private final BatchService batches;
  private final RegionChanges changes;
  private final ReplicaId self;
  private final NodeClock clock;

  /**
   * Registers the services with which this worker responds as a host.
   *
   * @throws IllegalArgumentException if the commands or states of a type cannot travel
   */
  public RegionEntities(
      Region region,
      Partitions partitions,
      Map<String, EntityType<?, ?, ?>> types,
      Duration askTimeout,
      int maxWaiting,
      LongSupplier wallMillis,
      Executor executor) {
    int count = partitions.layout().count();
    ReplicaNames names = new ReplicaNames(List.of(), count);
    PartitionCalls calls =
        new PartitionCalls(region, partitions, types, askTimeout, names, executor);
    this.partitions = partitions;
    this.here =
        RoutedEntities.ofWorker(
            partitions, new FinalFeed(RegionFeed.of(calls), new FeedPageReader()), names);
    this.routes = IntStream.range(0, count).mapToObj(n -> new PartitionRoute(calls, n)).toList();
    this.views = routes.stream().<PartitionView>map(RegionView::new).toList();
    this.changes = new RegionChanges(executor);
    this.self = ReplicaId.of(region.name());
    this.clock = new NodeClock(wallMillis);
    this.refServices = new RefServices<>(calls, maxWaiting);
    this.batches = new BatchService(calls);
    RegionView.serve(calls);
    RegionHooks.serve(calls);
  }

  @SuppressWarnings("unchecked") // each request selects the formats of its own type
  <C, E, S> RefServices<C, E, S> refServices() {
    return (RefServices<C, E, S>) refServices;
  }

  RegionChanges changes() {
    return changes;
  }

  /** Keeps {@link #clock} ahead of an event that another worker has written for this one. */
  void observe(HybridTimestamp time) {
    clock.observe(time);
  }

  @Override
  public EntityPlacement hostedHere() {
    return here;
  }

  @Override
  public PartitionView at(String id) {
    return views.get(partitions.layout().partitionOf(id));
  }

  @Override
  public List<PartitionView> spanning(String prefix) {
    return partitions.layout().partitionsOf(prefix).stream().map(views::get).toList();
  }

  @Override
  public List<PartitionEntities> open() {
    return here.open();
  }

  @Override
  public <C, E, S> EntityRef<C, E, S> get(EntityType<C, E, S> type, String id) {
    return new RegionRef<>(this, routes.get(partitions.layout().partitionOf(id)), type, id);
  }

  @Override
  public CompletionStage<LocalBatch.Outcome> runHere(List<LocalBatch.Part<?, ?, ?>> batch) {
    return here.runHere(batch);
  }

  @Override
  public CompletionStage<LocalBatch.Outcome> run(List<Batch.Part<?, ?>> batch, RunOptions options) {
    PartitionRoute route = routes.get(partitions.layout().partitionOf(batch.get(0).id()));
    return route
        .write(host -> host.run(batch, options), () -> batches.call(route.number(), batch, options))
        .thenApply(outcome -> {
          outcome.answers().forEach(answer -> observe(answer.time()));
          return outcome;
        });
  }

  @Override
  public Optional<Partitions> partitions() {
    return Optional.of(partitions);
  }

  @Override
  public ReplicaId self() {
    return self;
  }

  @Override
  public NodeClock clock() {
    open().forEach(entities -> clock.observe(entities.clock().now()));
    return clock;
  }

  @Override
  public ReplicaNames names() {
    return here.names();
  }

  @Override
  public FinalFeed feed() {
    return here.feed();
  }

  @Override
  public Backlog backlog() {
    return here.backlog();
  }

  @Override
  public void declareSettings(String type, String settings) {
    here.declareSettings(type, settings);
  }

  @Override
  public void reload() {
    here.reload();
  }

  @Override
  public CompletionStage<Optional<String>> compareNext() {
    return here.compareNext();
  }

  @Override
  public CompletionStage<Done> stop() {
    changes.stop();
    return here.stop();
  }
}
