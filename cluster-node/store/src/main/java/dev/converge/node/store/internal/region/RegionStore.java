package dev.converge.node.store.internal.region;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.DistributedData;
import dev.converge.node.store.Entry;
import dev.converge.node.store.Key;
import dev.converge.node.store.Mutation;
import dev.converge.node.store.StoreSession;
import dev.converge.node.store.internal.LocalStore;
import dev.converge.node.store.internal.NestedValues;
import dev.converge.node.store.internal.NodeStore;
import dev.converge.node.store.internal.ReplicatedStore;
import dev.converge.node.store.internal.StoreCondition;
import dev.converge.node.store.internal.StoreExport;
import dev.converge.node.store.internal.StoreShare;
import dev.converge.node.store.internal.Takeover;
import dev.converge.node.store.internal.TakeoverAttempt;
import dev.converge.node.store.internal.share.KeyedTaskQueue;
import dev.converge.node.store.internal.share.WorkerThreads;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.peer.PeerTransport;
import dev.converge.replica.remote.Region;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.SerialExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The store as a worker sees it. Each partition holds a range of the buckets at its host, where it
 * is a {@link ReplicatedStore} that replicates with the same partition of the other regions. All
 * partitions write under the region's name, which is safe because every bucket has its own dots. So
 * session tokens, rights and stored rows are those of an undivided store.
 *
 * <p>Operations fail with a {@code PartitionUnavailableException} if a partition has no host, and
 * have then changed nothing. Thread-safe.
 */
public final class RegionStore implements DistributedData, NodeStore, AutoCloseable {
  /**
   * A partition's view of the other regions, by their names.
   *
   * @param transport takes and reports replica names
   * @param regions their number, including this one, until there is a replica set
   * @param members see {@link ReplicatedStore#connect}
   */
  public record Peers(
      PeerTransport transport,
      int regions,
      Supplier<Set<String>> members,
      Predicate<String> isRetired) {}

  /**
   * A write in the JSON of the HTTP API; not a takeover.
   *
   * @param fields {@code type}, {@code op} and the arguments; null to delete the key
   */
  public record Operation(String key, @Nullable JsonNode fields) {}

  /**
   * The result of an {@link Operation}.
   *
   * @param value the value afterwards; empty if the key was deleted or the value was left out
   */
  public record Applied(boolean isChange, Optional<JsonNode> value) {}

  /**
   * A page of a list.
   *
   * @param next the key after which the list continues; empty at its end
   */
  public record Page(List<Entry> entries, Optional<String> next) {}

  private final StoreShare.Settings settings;
  private final int regions;
  private final WorkerThreads threads;
  private final StoreShares shares;
  private final ShareLocator locator;
  private final RegionReads reads;
  private final RegionLists lists;
  private final RegionUpdates updates;
  private final RegionOperations operations;
  private final RegionConfirmations confirmations;
  private final RegionExport export;
  private final List<SubscriptionFollower> followers = new ArrayList<>();
  private final Set<RegionSubscription> watches = ConcurrentHashMap.newKeySet();

  /** Keeps this worker's Java writes to a key in the order of their calls. */
  private final KeyedTaskQueue<String> order;

  private volatile boolean isClosed;

  /**
   * Creates the store of a worker, which hosts nothing until {@link #host} is called.
   *
   * @param regions the number of configured regions, including this one
   * @param ended is completed when the worker cannot continue
   */
  public RegionStore(
      Region region,
      Partitions partitions,
      StoreShare.Settings settings,
      int regions,
      CompletableFuture<Throwable> ended) {
    this.regions = regions;
    this.settings = settings;
    threads = new WorkerThreads(ended);
    shares = new StoreShares(partitions, settings, threads);
    int count = partitions.layout().count();
    locator = new ShareLocator(region, count, shares, threads.calls());
    order = new KeyedTaskQueue<>(threads.calls());
    reads = new RegionReads(locator);
    lists = new RegionLists(locator, reads);
    updates = new RegionUpdates(locator, settings);
    operations = new RegionOperations(locator);
    confirmations = new RegionConfirmations(locator);
    export = new RegionExport(locator);
    SubscriptionFollower.serve(locator);
    for (int partition = 0; partition < count; partition++) {
      SerialExecutor executor =
          threads.following("the store's subscriptions in partition " + partition);
      followers.add(new SubscriptionFollower(partition, locator, reads, lists, executor));
    }
  }

  /**
   * Loads the share of a partition that has opened, in the background, and serves it until that
   * closes. Calls wait for it meanwhile.
   *
   * @param peers may block
   * @param failed is called if the share cannot be loaded, or has stopped saving
   */
  public void host(Partition partition, Supplier<Peers> peers, Consumer<Throwable> failed) {
    shares.open(partition, peers, failed);
  }

  /** Returns the partition that holds a key. */
  public int partitionOf(String key) {
    return locator.partitionOf(key);
  }

  /**
   * Works like {@link NodeStore#isQuick} for a read, which is only forwarded unless it is local.
   */
  public boolean isQuickToRead(String key) {
    return shares.find(partitionOf(key)).map(it -> NodeStore.isQuick(it.store(), key)).orElse(true);
  }

  @Override
  public DistributedData data() {
    return this;
  }

  @Override
  public int size() {
    return shares.stores().mapToInt(ReplicatedStore::size).sum();
  }

  @Override
  public long heapBytes() {
    return shares.heapBytes();
  }

  /** Returns the size of the largest hosted replica set, and at least the configured regions. */
  @Override
  public int nodes() {
    return shares.stores().mapToInt(ReplicatedStore::nodes).reduce(regions, Math::max);
  }

  @Override
  public boolean hasMetPeers() {
    return shares.stores().allMatch(ReplicatedStore::hasMetPeers);
  }

  @Override
  public StoreCondition condition() {
    return shares.condition();
  }

  /** Returns the whole region's store. Each bucket is read when its turn comes. */
  @Override
  public StoreExport export() {
    return new StoreExport(export::each);
  }

  @Override
  public <V extends CausalCrdt<V>> CompletionStage<V> update(
      Key<V> key, Mutation<V> mutation, Consistency consistency) {
    if (mutation instanceof Takeover<V> takeover) {
      return reads
          .retired(key.name(), takeover.from().name())
          .thenCompose(retired ->
              new TakeoverAttempt(takeover.from(), retired::contains)
                  .run(this, key, takeover, consistency));
    }
    return order
        .run(key.name(), () -> updates.apply(key, mutation, isAwaited(consistency)))
        .thenCompose(done ->
            done.receipt()
                .thenCompose(it -> confirmations.complete(it, consistency, done.value())));
  }

  private static boolean isAwaited(Consistency consistency) {
    return consistency.level() != Consistency.Level.LOCAL;
  }

  @Override
  public CompletionStage<Boolean> delete(String key, Consistency consistency) {
    return order
        .run(
            key,
            () -> {
              Key.check(key);
              List<Operation> one = List.of(new Operation(key, null));
              return operations.apply(one, isAwaited(consistency), 0, null).get(0);
            })
        .thenCompose(
            done -> confirmations.complete(done.receipt(), consistency, done.result().isChange()));
  }

  /**
   * Runs operations at their hosts; those with the same key in order. Each stage fails as that of
   * {@link #update} does.
   *
   * @param valueChars the approximate limit for the values from one partition. If they exceed it,
   *     only the last of each key is returned, or none
   * @param name if present, a host that has run its part under this name returns the same results
   *     again, or fails them with a {@code DuplicateRequestException}
   */
  public List<CompletionStage<Applied>> apply(
      List<Operation> all,
      Consistency consistency,
      long valueChars,
      RecentRequests.@Nullable Name name) {
    List<CompletionStage<Applied>> results = new ArrayList<>();
    for (var stage : operations.apply(all, isAwaited(consistency), valueChars, name)) {
      results.add(
          stage.thenCompose(
              done -> confirmations.complete(done.receipt(), consistency, done.result())));
    }
    return results;
  }

  @Override
  public <V extends CausalCrdt<V>> CompletionStage<Optional<V>> get(
      Key<V> key, Consistency consistency) {
    return find(key.name(), consistency).thenApply(entry -> NestedValues.valueOf(entry, key));
  }

  @Override
  public CompletionStage<Optional<Entry>> find(String key, Consistency consistency) {
    return Failures.attempt(() -> reads.find(key, consistency));
  }

  @Override
  public CompletionStage<Optional<Entry>> find(String key, StoreSession session, Duration timeout) {
    return Failures.attempt(() -> reads.find(key, session, timeout));
  }

  @Override
  public StoreSession seen(String key) {
    return settings.sessionOf(key);
  }

  /** {@inheritDoc} Blocks until all partitions have responded. */
  @Override
  public List<Entry> keys(String prefix, String after, int limit) {
    LocalStore.checkLimit(limit);
    List<Entry> entries = new ArrayList<>();
    Optional<String> next = Optional.of(after);
    while (next.isPresent() && entries.size() < limit) {
      int missing = limit - entries.size();
      Page page = Stages.join(page(List.of(prefix), next.get(), missing, Long.MAX_VALUE));
      entries.addAll(page.entries());
      next = page.next();
    }
    return entries;
  }

  /**
   * Returns up to {@code limit} keys after {@code after}, from all partitions.
   *
   * @param prefixes sorted, and none begins with another
   * @param valueBytes the approximate limit for the values of a page, which has at least one key;
   *     with 0, the entries have types but no values
   */
  public CompletionStage<Page> page(
      List<String> prefixes, String after, int limit, long valueBytes) {
    return lists.page(prefixes, after, limit, valueBytes);
  }

  @Override
  public Subscription subscribe(String key, Consumer<Change> listener) {
    Key.check(key);
    return follow(new RegionSubscription(key, listener), List.of(followers.get(partitionOf(key))));
  }

  @Override
  public Subscription subscribePrefix(String prefix, Consumer<Change> listener) {
    return subscribePrefix(prefix, listener, _ -> {});
  }

  @Override
  public Subscription subscribePrefix(
      String prefix, Consumer<Change> listener, IntConsumer present) {
    return follow(new RegionSubscription(prefix, followers.size(), listener, present), followers);
  }

  private Subscription follow(RegionSubscription watch, List<SubscriptionFollower> from) {
    watches.add(watch);
    watch.ended().thenRun(() -> watches.remove(watch));
    from.forEach(follower -> follower.add(watch));
    if (isClosed) {
      watch.close();
    }
    return watch;
  }

  /** Ends the subscriptions, and commits and closes the hosted shares. */
  @Override
  public void close() {
    isClosed = true;
    followers.forEach(SubscriptionFollower::close);
    watches.forEach(RegionSubscription::close);
    shares.close();
    threads.close();
  }
}
