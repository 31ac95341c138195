package dev.converge.node.store;

import dev.converge.crdt.causal.CausalCrdt;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * A key-value store of CRDTs, held in memory on every node.
 *
 * <p>With {@link Consistency#LOCAL}, this node serves every operation on its own, regardless of the
 * state of the cluster. If the store is durable, an update is committed to the database before its
 * stage completes, and is replicated afterwards. Otherwise the update is only in this node's
 * memory, and is lost if the process dies before another node has received it. With {@code
 * majority} or {@code all}, the stage completes only when the required number of nodes have stored
 * the update, and committed it if they are durable.
 *
 * <p>In a region, "this node" is the region, and each key is held by the host of its partition. An
 * operation that finds no host fails with a {@link
 * dev.converge.pekko.PartitionUnavailableException} and has changed nothing, and {@link #keys}
 * blocks until all hosts have responded.
 *
 * <p>Thread-safe. Stages fail with a {@link StoreException} that describes how the caller can
 * proceed. Stages that wait for other nodes complete on a thread that must not be blocked.
 *
 * <pre>{@code
 * Key<CausalPNCounter> hits = Key.of("hits", StoreType.PNCOUNTER);
 * data.update(hits, (counter, w) -> counter.withIncrement(w.replica(), 1), Consistency.LOCAL);
 * }</pre>
 */
public interface DistributedData {
  /**
   * Updates the value of a key, creating the key if it does not exist. Takes O(log n) in addition
   * to the cost of the mutation.
   *
   * @param mutation returns the new value or a delta; see {@link Mutation}
   * @return the value on this node after the update. Fails with {@link KeyTypeMismatchException} or
   *     {@link StoreLimitException} if nothing was changed, with {@link QuorumNotReachedException}
   *     if the write was applied locally but too few nodes acknowledged it, and with any exception
   *     that {@code mutation} throws.
   */
  <V extends CausalCrdt<V>> CompletionStage<V> update(
      Key<V> key, Mutation<V> mutation, Consistency consistency);

  /**
   * Returns the value of a key; empty if the key does not exist.
   *
   * @return a stage that fails with {@link KeyTypeMismatchException} if the key's visible value has
   *     another type, and with {@link QuorumNotReachedException} if too few nodes respond
   */
  <V extends CausalCrdt<V>> CompletionStage<Optional<V>> get(Key<V> key, Consistency consistency);

  /**
   * Returns the entry for {@code key}, whatever its type; empty if the key does not exist. Fails in
   * the same way as {@link #get}.
   */
  CompletionStage<Optional<Entry>> find(String key, Consistency consistency);

  /**
   * Returns the entry for {@code key}, including everything that the session has observed of it on
   * other nodes. This node first catches up from those nodes, if there are any.
   *
   * @param timeout how long to wait for those nodes
   * @return a stage that fails with {@link QuorumNotReachedException} if one of them does not
   *     respond in time
   */
  CompletionStage<Optional<Entry>> find(String key, StoreSession session, Duration timeout);

  /**
   * Returns the session of a client that has read or written {@code key} on this node. {@linkplain
   * StoreSession#merge Merge} it with the client's earlier session, and pass the result to {@link
   * #find(String, StoreSession, Duration)} on any node. After such a {@code find}, this node has
   * caught up on the key, so use {@link StoreSession#replacedBy} instead of merging.
   */
  StoreSession seen(String key);

  /**
   * Deletes the values of all types that this node has observed under {@code key}. A concurrent
   * update survives the deletion. The key leaves no tombstone and can be reused immediately, with
   * any type.
   *
   * @return whether there was anything to delete; fails with {@link QuorumNotReachedException} if
   *     too few nodes acknowledge the deletion
   */
  CompletionStage<Boolean> delete(String key, Consistency consistency);

  /**
   * Returns a page of the entries on this node, sorted by key in code point order. O(log keys +
   * limit).
   *
   * @param prefix the key prefix; {@code ""} for all keys
   * @param after the last key of the previous page; {@code ""} for the first page
   * @param limit the maximum number of entries; at least 1
   */
  List<Entry> keys(String prefix, String after, int limit);

  /**
   * Calls {@code listener} with the current content of {@code key}, and again after each change.
   * Rapid changes may be coalesced but are never reordered, and the latest one is always delivered.
   *
   * @param listener called by one thread at a time; must not block. Its exceptions are logged.
   */
  Subscription subscribe(String key, Consumer<Change> listener);

  /** Works like {@link #subscribe}, for all keys that start with {@code prefix}. */
  Subscription subscribePrefix(String prefix, Consumer<Change> listener);

  /**
   * Subscribes to a prefix and signals when all keys that existed initially have been reported. A
   * caller that mirrors the keys across subscriptions can treat any key not reported by then as
   * deleted.
   *
   * @param present called once with the initial number of keys, under the same threading rules as
   *     {@code listener}
   */
  default Subscription subscribePrefix(
      String prefix, Consumer<Change> listener, IntConsumer present) {
    throw new UnsupportedOperationException(
        getClass() + " does not support signaling the end of the initial keys");
  }

  /**
   * A key's content after a change.
   *
   * @param key the key
   * @param entry the current entry; empty if the key does not exist or was deleted
   */
  record Change(String key, Optional<Entry> entry) {}

  /** A subscription to changes, which is active until it is closed. */
  interface Subscription extends AutoCloseable {
    /** Cancels the subscription. A listener call in progress may still complete. Idempotent. */
    @Override
    void close();

    /**
     * Returns a stage that completes when the subscription is closed, the node stops, or a
     * partition of a region is unavailable for 30 seconds. If the node restarts within the process,
     * subscribe again to its new store.
     */
    default CompletionStage<Void> ended() {
      return new CompletableFuture<>();
    }
  }
}
