package dev.converge.node.store.internal;

import dev.converge.crdt.ORMap;
import dev.converge.crdt.Variant;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.causal.DotConflictException;
import dev.converge.crdt.causal.DotStore;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.Entry;
import dev.converge.node.store.Key;
import dev.converge.node.store.Mutation;
import dev.converge.node.store.StoreLimitException;
import dev.converge.node.store.Writer;
import dev.converge.node.store.internal.bucket.BucketRange;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.node.store.internal.bucket.DotRuns;
import dev.converge.node.store.internal.bucket.HeapCheck;
import dev.converge.node.store.internal.bucket.IdleKeys;
import dev.converge.node.store.internal.bucket.KeyIndex;
import dev.converge.node.store.internal.bucket.Page;
import dev.converge.node.store.internal.bucket.PeerTracker;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.sql.IdOrder;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * This node's copy of the store: all buckets, a sorted index of their keys, and the subscribers to
 * changes. It does no replication. Thread-safe.
 */
public final class LocalStore {
  private static final Logger LOG = Loggers.of(LocalStore.class);

  private final StoreLimits limits;
  private final boolean isDurable;
  private final BucketRange range;
  private final List<LocalBucket> buckets;
  private final Subscriptions subscriptions;
  private final IdleKeys idle;
  private final PeerTracker peerTracker;
  private final BooleanSupplier isFull;
  private final StoreWeight weight;

  /** The existing keys. Changed under the lock of the key's bucket. */
  private final KeyIndex keys;

  /** The buckets with changes to send or save, each once; {@link #isChanged} is 1 for these. */
  private final ConcurrentLinkedQueue<Integer> changed = new ConcurrentLinkedQueue<>();

  private final AtomicIntegerArray isChanged = new AtomicIntegerArray(Buckets.COUNT);

  /** The buckets that have lost a key since they were last taken. Guarded by itself. */
  private final BitSet withRemovals = new BitSet();

  private volatile Runnable onChange = () -> {};
  private volatile Consumer<String> onKeyChange = _ -> {};

  /**
   * Creates an empty store.
   *
   * @param isDurable whether the store is saved, in which case peers see only saved changes
   */
  public LocalStore(StoreLimits limits, boolean isDurable, Subscriptions subscriptions) {
    this(limits, isDurable, subscriptions, StoreExpiry.NONE);
  }

  /** Creates an empty store with key expiry. */
  public LocalStore(
      StoreLimits limits, boolean isDurable, Subscriptions subscriptions, StoreExpiry expiry) {
    this(limits, isDurable, subscriptions, expiry, null);
  }

  /**
   * Creates an empty store with key expiry and a custom check for a full heap.
   *
   * @param isFull returns whether the heap is too full for the store to grow; null to check the
   *     JVM's
   */
  public LocalStore(
      StoreLimits limits,
      boolean isDurable,
      Subscriptions subscriptions,
      StoreExpiry expiry,
      @Nullable BooleanSupplier isFull) {
    this(limits, isDurable, subscriptions, expiry, isFull, BucketRange.ALL);
  }

  /** Creates an empty store of some buckets. The others stay empty, and take no memory. */
  LocalStore(
      StoreLimits limits,
      boolean isDurable,
      Subscriptions subscriptions,
      StoreExpiry expiry,
      @Nullable BooleanSupplier isFull,
      BucketRange range) {
    this.range = range;
    this.isFull = isFull != null ? isFull : new HeapCheck(this::dropCaches);
    this.idle =
        new IdleKeys(
            expiry.rules().stream().map(it -> Map.entry(it.prefix(), it.after())).toList(),
            isDurable);
    this.peerTracker = new PeerTracker(expiry.peers());
    this.limits = limits;
    this.isDurable = isDurable;
    LocalBucket absent = new LocalBucket(limits, isDurable);
    this.buckets =
        IntStream.range(0, Buckets.COUNT)
            .mapToObj(i -> range.contains(i) ? new LocalBucket(limits, isDurable) : absent)
            .toList();
    this.weight = new StoreWeight(buckets.stream().filter(it -> it != absent).toList());
    this.keys = new KeyIndex(this::addKeysTo);
    if (!idle.isEmpty()) {
      keys.inOrder(); // needed at each change, under the lock of a bucket, where none may be built
    }
    this.subscriptions = subscriptions;
  }

  public boolean isDurable() {
    return isDurable;
  }

  /** Returns whether writes that need more memory are refused. */
  public boolean isHeapFull() {
    return isFull.getAsBoolean();
  }

  /**
   * Drops the decoded copies of texts and lists; returns about how many bytes they had. O(keys).
   */
  public long dropCaches() {
    long bytes = 0;
    for (LocalBucket bucket : buckets) {
      for (Map.Entry<String, DotStore> key : Buckets.store(bucket.state())) {
        bytes += Generations.forgetDecoded(key.getValue());
      }
    }
    return bytes;
  }

  /** Returns the last change times of keys that may expire. */
  public IdleKeys idle() {
    return idle;
  }

  /** Returns the tracker of peer contact that expiry depends on. */
  public PeerTracker peerTracker() {
    return peerTracker;
  }

  public LocalBucket bucket(int index) {
    return buckets.get(index);
  }

  /** Calls {@code action} whenever there is something new to {@linkplain #takeChanged take}. */
  public void onChange(Runnable action) {
    onChange = action;
    action.run();
  }

  /** Calls {@code listener} with each key that has changed, on the thread that changed it. */
  void onKeyChange(Consumer<String> listener) {
    onKeyChange = listener;
  }

  public Optional<Entry> entry(String key) {
    return buckets.get(Buckets.of(key)).state().get(key).flatMap(v -> Entry.of(key, v));
  }

  public <V extends CausalCrdt<V>> LocalBucket.Step update(
      Key<V> key, Mutation<V> mutation, Writer writer, boolean isAwaited) {
    if (keys.size() >= limits.keys()
        && !buckets.get(Buckets.of(key.name())).state().containsKey(key.name())) {
      throw StoreLimitException.full(key.name(), limits.keys());
    }
    boolean mayGrow = !isFull.getAsBoolean();
    return change(
        Buckets.of(key.name()),
        bucket -> bucket.update(key, mutation, writer, isAwaited, mayGrow, peerTracker::members));
  }

  public LocalBucket.Step remove(String key, Writer writer, boolean isAwaited) {
    return change(Buckets.of(key), bucket -> bucket.remove(key, writer, isAwaited));
  }

  /**
   * Removes a key if the condition for its expiry still holds, atomically with respect to writes.
   */
  public void expire(String key, Writer writer, BooleanSupplier stillHolds) {
    change(
        Buckets.of(key),
        bucket ->
            stillHolds.getAsBoolean()
                ? bucket.remove(key, writer, false)
                : LocalBucket.Step.none(Buckets.EMPTY, bucket.state()));
  }

  /** Joins a peer's delta. */
  public void join(int index, ORMap<String, Variant> delta) {
    joinUnannounced(index, delta);
    announce();
  }

  /**
   * Joins one of several deltas that should be saved together. The caller must then {@link
   * #announce} them.
   */
  void joinUnannounced(int index, ORMap<String, Variant> delta) {
    changeByOther(index, bucket -> bucket.join(delta));
  }

  /** Reports pending changes to the action of {@link #onChange}. */
  void announce() {
    if (!changed.isEmpty()) {
      onChange.run();
    }
  }

  /** See {@link LocalBucket#finish}. */
  public void finish(Page page, ORMap<String, Variant> given, Writer own) {
    changeByOther(page.bucket(), bucket -> bucket.finish(page, given, own));
    announce();
  }

  /** See {@link LocalBucket#seal}. */
  public void seal(int index, Writer writer) {
    if (range.contains(index) && buckets.get(index).seal(writer)) {
      markChanged(index);
      change(index, LocalBucket::sweep);
    }
  }

  /** See {@link LocalBucket#close}. */
  public boolean close(int index, ReplicaId replica, long last, DotRuns known) {
    LocalBucket bucket = buckets.get(index);
    ORMap<String, Variant> before = bucket.state();
    boolean isClosed = range.contains(index) && bucket.close(replica, last, known);
    if (bucket.state() != before) {
      markChanged(index);
      change(index, LocalBucket::sweep);
    }
    return isClosed;
  }

  private void changeByOther(int index, Function<LocalBucket, LocalBucket.Step> action) {
    if (!range.contains(index)) {
      return;
    }
    try {
      changeUnannounced(index, action);
    } catch (DotConflictException e) {
      LOG.error(
          "Cannot merge bucket {} with a peer's copy: {}. The local state is unchanged.",
          index,
          e.getMessage());
    }
  }

  private LocalBucket.Step change(int index, Function<LocalBucket, LocalBucket.Step> action) {
    LocalBucket.Step step = changeUnannounced(index, action);
    if (step.isChange()) {
      onChange.run();
    }
    return step;
  }

  private LocalBucket.Step changeUnannounced(
      int index, Function<LocalBucket, LocalBucket.Step> action) {
    LocalBucket bucket = buckets.get(index);
    LocalBucket.Step step;
    synchronized (bucket) {
      step = action.apply(bucket);
      if (!step.created().isEmpty() || !step.removed().isEmpty()) {
        step.created().forEach(keys::add);
        step.removed().forEach(keys::remove);
      }
      if (!idle.isEmpty()) {
        step.changed().forEach(key -> idle.changed(key, this::known));
        step.removed().forEach(idle::gone);
      }
    }
    if (step.isChange()) {
      List<String> changedKeys = step.changed();
      for (int i = 0; i < changedKeys.size(); i++) {
        subscriptions.changed(changedKeys.get(i));
        onKeyChange.accept(changedKeys.get(i));
      }
      enqueue(index);
    }
    if (!step.removed().isEmpty()) {
      removedIn(index);
    }
    return step;
  }

  /** Records that the saved rows of a bucket may hold the value of a removed key. */
  public void removedIn(int index) {
    synchronized (withRemovals) {
      withRemovals.set(index);
    }
  }

  /**
   * Moves the buckets that have lost a key into {@code target}. Their removals are saved at the
   * latest with the next {@link #takeChanged}.
   */
  public void takeRemovals(BitSet target) {
    synchronized (withRemovals) {
      target.or(withRemovals);
      withRemovals.clear();
    }
  }

  private String known(String key) {
    String found = keys.inOrder().floor(key);
    return key.equals(found) ? found : key;
  }

  private void markChanged(int index) {
    enqueue(index);
    onChange.run();
  }

  private void enqueue(int index) {
    if (isChanged.get(index) == 0 && isChanged.compareAndSet(index, 0, 1)) {
      changed.add(index);
    }
  }

  /** The pending changes of one bucket. */
  public record BucketChanges(int bucket, LocalBucket.Unsaved unsaved) {}

  /** Returns the changes since the last call, each bucket once. */
  public List<BucketChanges> takeChanged() {
    List<Integer> indices = new ArrayList<>();
    for (Integer index = changed.poll(); index != null; index = changed.poll()) {
      indices.add(index);
    }
    // Buckets may be queued again only now: one that occurs twice would be saved twice at once.
    List<BucketChanges> taken = new ArrayList<>(indices.size());
    for (int index : indices) {
      isChanged.set(index, 0);
      LocalBucket.Unsaved unsaved = buckets.get(index).takeUnsaved();
      if (unsaved != null) {
        taken.add(new BucketChanges(index, unsaved));
      }
    }
    return taken;
  }

  /** Returns whether a bucket has changed since it was last taken. */
  boolean isChanged(int index) {
    return isChanged.get(index) != 0;
  }

  /** Requeues {@code taken} after a failed save. */
  public void notSaved(List<BucketChanges> taken) {
    for (BucketChanges each : taken) {
      buckets.get(each.bucket()).notSaved(each.unsaved());
      enqueue(each.bucket());
    }
  }

  /** Requeues everything for saving, after the saved data was lost. */
  public void saveAgain() {
    for (int index = 0; index < buckets.size(); index++) {
      if (buckets.get(index).saveAgain()) {
        markChanged(index);
      }
    }
  }

  /** Completes when what the bucket holds now is saved. */
  public CompletableFuture<Void> whenSaved(int index) {
    return buckets.get(index).whenSaved();
  }

  /** Loads a bucket's saved state into an empty store. */
  public void load(int index, ORMap<String, Variant> state) {
    if (!range.contains(index)) {
      throw new StoreDatabaseException(
          "the table store_part has rows of bucket "
              + index
              + ", which belongs to another partition; restore the region from a backup");
    }
    buckets.get(index).load(state);
    state.keys().forEach(keys::add);
  }

  /** Visits every key. */
  public void forEachKey(Consumer<String> action) {
    buckets.forEach(bucket -> bucket.state().keys().forEach(action));
  }

  /** Estimates the heap of all keys and values. O(buckets + changes since the last call). */
  public long heapBytes() {
    return weight.bytes(keys.size());
  }

  /** Returns the number of keys. */
  public int size() {
    return keys.size();
  }

  /**
   * Returns the first {@code limit} keys after {@code after} that start with {@code prefix}. O(log
   * keys + limit), except for the first call, which builds the index.
   */
  public List<Entry> keys(String prefix, String after, int limit) {
    List<Entry> page = new ArrayList<>();
    String from = IdOrder.BY_CODE_POINT.compare(after, prefix) < 0 ? prefix : after;
    boolean isWithFirst = !from.equals(after) || after.isEmpty();
    for (String key : keys.inOrder().tailSet(from, isWithFirst)) {
      if (!key.startsWith(prefix) || page.size() >= limit) {
        break;
      }
      entry(key).ifPresent(page::add);
    }
    return page;
  }

  private void addKeysTo(Set<String> all) {
    for (LocalBucket bucket : buckets) {
      synchronized (bucket) {
        all.addAll(bucket.state().keys());
      }
    }
  }

  public static void checkLimit(int limit) {
    if (limit < 1) {
      throw new IllegalArgumentException("limit must be at least 1, but was " + limit);
    }
  }
}
