package dev.converge.node.store.internal;

import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.DistributedData;
import dev.converge.node.store.Entry;
import dev.converge.node.store.Key;
import dev.converge.node.store.Mutation;
import dev.converge.node.store.QuorumNotReachedException;
import dev.converge.node.store.QuorumNotReachedException.AppliedWrite;
import dev.converge.node.store.StoreSession;
import dev.converge.node.store.Writer;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.node.store.internal.share.StoreResources;
import dev.converge.node.store.internal.sync.AttachedTransport;
import dev.converge.node.store.internal.sync.Quorum;
import dev.converge.node.store.internal.sync.StoreActor;
import dev.converge.pekko.NodeClock;
import dev.converge.replica.journal.CommitFailure;
import dev.converge.replica.peer.PeerTransport;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of {@link DistributedData} on this node, which a {@link StoreGossip}
 * synchronizes with the other nodes.
 *
 * <p>This object owns the data, which is unaffected by changes of connections or cluster systems.
 * One writer therefore serves the entire process run, and never loses track of the dots that it has
 * used.
 *
 * <p>With a {@link StoreDatabase}, a write completes and is replicated only after it has been
 * saved, and the data survives a restart.
 */
public final class ReplicatedStore implements DistributedData, AutoCloseable {
  private static final int MAX_PREFIX_KEYS = Integer.MAX_VALUE;

  private final Writer writer;
  private final int nodes;
  private final LocalStore local;
  private final Subscriptions subscriptions;
  private final @Nullable StoreSaver saver;
  private final StoreCondition condition;
  private final @Nullable KeyExpirer expirer;
  private final CompletableFuture<Throwable> ended = new CompletableFuture<>();
  private final AtomicLong numbers = new AtomicLong();

  private final StoreLoop loop;
  private volatile Supplier<Set<String>> replicas = Set::of;
  private volatile Predicate<String> isRetired = _ -> false;
  private @Nullable ActorRef actor;
  private @Nullable AttachedTransport attached;

  /**
   * Creates an in-memory store.
   *
   * @param name the node's configured name
   * @param incarnations called once; returns a number that exceeds those of all earlier process
   *     runs of this node by enough to leave room for the writes of a run
   * @param clock the node's clock
   * @param nodes the number of configured nodes, including this one, against which the levels
   *     majority and all are counted
   * @param limits the size limits of values
   * @param listeners the executor that runs change listeners
   */
  public ReplicatedStore(
      String name,
      LongSupplier incarnations,
      NodeClock clock,
      int nodes,
      StoreLimits limits,
      Executor listeners) {
    this(name, incarnations, clock, nodes, limits, listeners, null);
  }

  /**
   * Creates a store and loads its entire content from {@code database}. O(bytes).
   *
   * @param database the database, which is closed with the store; null for an in-memory store
   * @throws StoreDatabaseException if the database cannot be read
   */
  public ReplicatedStore(
      String name,
      LongSupplier incarnations,
      NodeClock clock,
      int nodes,
      StoreLimits limits,
      Executor listeners,
      @Nullable StoreDatabase database) {
    this(name, incarnations, clock, nodes, limits, listeners, database, StoreExpiry.NONE);
  }

  /**
   * Creates a store in which idle keys expire.
   *
   * @param expiry the expiry rules
   * @throws StoreDatabaseException if the database cannot be read
   */
  public ReplicatedStore(
      String name,
      LongSupplier incarnations,
      NodeClock clock,
      int nodes,
      StoreLimits limits,
      Executor listeners,
      @Nullable StoreDatabase database,
      StoreExpiry expiry) {
    this(
        new Writer(ReplicaId.of(name), clock, incarnations.getAsLong()),
        nodes,
        limits,
        listeners,
        database,
        expiry,
        StoreResources.OWN);
  }

  ReplicatedStore(
      Writer writer,
      int nodes,
      StoreLimits limits,
      Executor listeners,
      @Nullable StoreDatabase database,
      StoreExpiry expiry,
      StoreResources resources) {
    if (nodes < 1) {
      throw new IllegalArgumentException("nodes must be at least 1, but was " + nodes);
    }
    this.nodes = nodes;
    this.subscriptions = new Subscriptions(listeners);
    this.local =
        new LocalStore(
            limits, database != null, subscriptions, expiry, resources.heap(), resources.buckets());
    this.writer = writer;
    if (database != null) {
      database.load(local);
    }
    this.loop = new StoreLoop(local, writer, writer.life(), nodes, resources, ended);
    if (database == null) {
      this.saver = null;
      local.onChange(loop::written);
    } else {
      this.saver =
          new StoreSaver(
              local, database, writer.replica().name(), loop::push, loop::together, resources);
      saver.ended().thenAccept(ended::complete);
      local.onChange(saver::wake);
    }
    this.condition = new StoreCondition(local::isHeapFull, this::failure, database != null);
    if (expiry.rules().isEmpty()) {
      this.expirer = null;
    } else {
      this.expirer = new KeyExpirer(local, writer, database, loop::millis, resources);
      expirer.ended().thenAccept(ended::complete);
      expirer.start();
    }
  }

  /**
   * Returns a stage that completes with the cause when saving or key expiry has stopped
   * permanently: an {@link Error} in a background thread, or a {@link
   * dev.converge.replica.journal.FencedException} if another process has opened the database. The
   * node must then stop.
   */
  public CompletionStage<Throwable> ended() {
    return ended;
  }

  private @Nullable CommitFailure failure() {
    return saver == null ? null : saver.failure();
  }

  LocalStore local() {
    return local;
  }

  Writer writer() {
    return writer;
  }

  boolean isRetired(String name) {
    return isRetired.test(name);
  }

  /** Returns whether the store can accept writes, for the node's health check. */
  public StoreCondition condition() {
    return condition;
  }

  /** Returns a snapshot of the store, for a backup. */
  public StoreExport export() {
    return StoreExport.of(local);
  }

  /** Returns the replica id under which this process writes. */
  public ReplicaId replica() {
    return writer.replica();
  }

  /**
   * Replicates with other nodes over the given connections until the store is closed.
   *
   * @param connections the transport, which must report the state of its connections
   * @param members the names in the current replica set, including this node, against which the
   *     levels majority and all are counted. While this node is not in a replica set, the result is
   *     empty and the configured nodes are counted instead
   */
  public void connect(PeerTransport connections, Supplier<Set<String>> members) {
    replicas = members;
    loop.connect(connections);
  }

  /**
   * Sets the predicate that identifies retired nodes. Sessions, expiry and restarts do not wait for
   * these nodes, and their rights to bounded counters can be taken over.
   */
  public void retiredWhere(Predicate<String> isRetired) {
    this.isRetired = isRetired;
    local.peerTracker().membership(isRetired, this::otherMembers);
  }

  /** Sets the predicate that identifies suspended nodes, for which expiry does not wait. */
  public void suspendedWhere(Predicate<String> isSuspended) {
    local.peerTracker().suspended(isSuspended);
  }

  /**
   * Also replicates through {@code system}, with nodes to which there is no direct connection. The
   * system's configuration must include {@code converge-store.conf}, and name its data center after
   * this store. It need not be a cluster member yet.
   *
   * @throws IllegalStateException if the store is already attached
   */
  public synchronized void attach(ClassicActorSystemProvider system) {
    if (actor != null) {
      throw new IllegalStateException("the store is already attached; detach it first");
    }
    AttachedTransport transport = new AttachedTransport(writer.replica().name());
    loop.connect(transport);
    try {
      actor =
          ((ExtendedActorSystem) system.classicSystem())
              .systemActorOf(StoreActor.props(transport), StoreActor.NAME);
    } catch (RuntimeException e) {
      loop.disconnect(transport);
      throw e;
    }
    attached = transport;
  }

  /**
   * Stops using the attached actor system. Call this before the system terminates. Idempotent.
   *
   * @return a completed stage, because the actor system holds no state that must be handed over
   */
  public synchronized CompletionStage<Void> detach() {
    ActorRef ending = actor;
    actor = null;
    if (attached != null) {
      loop.disconnect(attached);
      attached = null;
    }
    if (ending != null) {
      ending.tell(PoisonPill.getInstance(), ActorRef.noSender());
    }
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Detaches the store, saves unsaved changes, closes the database and ends all subscriptions.
   * Operations that are waiting for other nodes fail when their timeout expires.
   */
  @Override
  public void close() {
    detach();
    loop.close();
    subscriptions.close();
    if (expirer != null) {
      expirer.stop();
    }
    if (saver != null) {
      saver.stop();
    }
    if (expirer != null) {
      expirer.close();
    }
    if (saver != null) {
      saver.close();
    }
  }

  @Override
  public <V extends CausalCrdt<V>> CompletionStage<V> update(
      Key<V> key, Mutation<V> mutation, Consistency consistency) {
    return Failures.attempt(() -> {
      if (mutation instanceof Takeover<V> takeover) {
        return new TakeoverAttempt(takeover.from(), isRetired)
            .run(this, key, takeover, consistency);
      }
      int required = requiredOfWrite(consistency);
      LocalBucket.Step step = apply(key, mutation, required > 1);
      return replicate(Buckets.of(key.name()), step, required, consistency, step.valueOf(key));
    });
  }

  /** Applies an update in memory; see {@link LocalBucket#update}. */
  <V extends CausalCrdt<V>> LocalBucket.Step apply(
      Key<V> key, Mutation<V> mutation, boolean isAwaited) {
    if (!Key.isForNew(key.name()) && local.entry(key.name()).isEmpty()) {
      Key.checkNew(key.name());
    }
    condition.checkUpdate();
    return counted(local.update(key, mutation, writer, isAwaited));
  }

  /** Applies a deletion in memory. */
  LocalBucket.Step remove(String key, boolean isAwaited) {
    Key.check(key);
    condition.checkRemoval();
    return counted(local.remove(key, writer, isAwaited));
  }

  private LocalBucket.Step counted(LocalBucket.Step step) {
    if (saver != null && step.isChange()) {
      saver.written();
    }
    return step;
  }

  /** Completes with true when a bucket's present state is saved, or false if saving fails. */
  CompletionStage<Boolean> whenSaved(int bucket) {
    return Objects.requireNonNull(saver).outcomeOf(local.whenSaved(bucket));
  }

  /** Waits until enough nodes have a saved write, which was not made as an awaited one. */
  CompletionStage<Void> confirm(int bucket, long base, ByteString delta, Consistency consistency) {
    Quorum quorum =
        new Quorum(
            numbers.incrementAndGet(), bucket, base, delta, requiredOfWrite(consistency), others());
    // A peer refuses the delta until it has the earlier writes of the same commit.
    return Objects.requireNonNull(saver)
        .handedOver()
        .thenCompose(_ -> await(quorum, consistency.timeout(), QuorumNotReachedException::ofRead));
  }

  private int requiredOfWrite(Consistency consistency) {
    return consistency.level() != Consistency.Level.LOCAL && condition().withholdsQuorums()
        ? nodes() + 1
        : required(consistency);
  }

  private int required(Consistency consistency) {
    // Counting the replicas costs more than a local read does.
    return consistency.level() == Consistency.Level.LOCAL ? 1 : consistency.required(nodes());
  }

  /**
   * Returns the size of the current replica set, or the number of configured nodes until a replica
   * set exists.
   */
  public int nodes() {
    int size = replicas.get().size();
    return size == 0 ? nodes : size;
  }

  private Optional<Set<String>> otherMembers() {
    Set<String> others = new TreeSet<>(replicas.get());
    if (others.isEmpty()) {
      return Optional.empty();
    }
    others.remove(writer.replica().name());
    return Optional.of(others);
  }

  /** Returns the other members of the replica set; none if there is no set. */
  private Set<String> others() {
    Set<String> others = new TreeSet<>(replicas.get());
    others.remove(writer.replica().name());
    return others;
  }

  @Override
  public CompletionStage<Boolean> delete(String key, Consistency consistency) {
    return Failures.attempt(() -> {
      int required = requiredOfWrite(consistency);
      LocalBucket.Step step = remove(key, required > 1);
      return replicate(Buckets.of(key), step, required, consistency, step.isChange());
    });
  }

  /** Waits until a write is saved, and the required number of nodes have it. */
  private <T> CompletionStage<T> replicate(
      int bucket, LocalBucket.Step step, int required, Consistency consistency, T result) {
    if (saver == null && required <= 1) {
      return CompletableFuture.completedFuture(result);
    }
    CompletableFuture<Void> saved = local.whenSaved(bucket);
    if (saver != null && required <= 1) {
      return saver
          .outcomeOf(saved)
          .thenApply(isSaved -> {
            if (isSaved) {
              return result;
            }
            throw unsaved(saved, saved, required, result);
          });
    }
    CompletionStage<Void> replicated =
        saved.thenCompose(_ -> {
          LocalBucket.OutgoingDelta outgoing = local.bucket(bucket).takeOutgoing(step);
          ByteString delta = StoreLoop.encoded(outgoing.delta());
          return confirmed(
              () ->
                  new Quorum(
                      numbers.incrementAndGet(),
                      bucket,
                      outgoing.base(),
                      delta,
                      required,
                      others()),
              consistency.timeout(),
              result);
        });
    return unlessUnsaved(saved, replicated, required, result).thenApply(_ -> result);
  }

  /** Returns the outcome of {@code done}, but fails as soon as the write cannot be saved. */
  private CompletionStage<Void> unlessUnsaved(
      CompletableFuture<Void> saved, CompletionStage<Void> done, int required, Object result) {
    if (saver == null) {
      return done;
    }
    return saver
        .outcomeOf(saved)
        .thenCompose(isSaved -> {
          if (isSaved) {
            return done;
          }
          throw unsaved(saved, done, required, result);
        });
  }

  private QuorumNotReachedException unsaved(
      CompletableFuture<Void> saved, CompletionStage<Void> done, int required, Object result) {
    return QuorumNotReachedException.ofUnsaved(
        required, new AppliedWrite(result, _ -> unlessUnsaved(saved, done, required, result)));
  }

  /** Waits for a write's quorum. After a timeout, the exception lets the caller resume the wait. */
  private CompletionStage<Void> confirmed(Supplier<Quorum> write, Duration timeout, Object result) {
    var applied = new AppliedWrite(result, longer -> confirmed(write, longer, result));
    return await(
        write.get(),
        timeout,
        (reached, required, waited) ->
            QuorumNotReachedException.ofWrite(reached, required, waited, applied));
  }

  @Override
  public <V extends CausalCrdt<V>> CompletionStage<Optional<V>> get(
      Key<V> key, Consistency consistency) {
    return find(key.name(), consistency).thenApply(entry -> NestedValues.valueOf(entry, key));
  }

  @Override
  public CompletionStage<Optional<Entry>> find(String key, Consistency consistency) {
    return Failures.attempt(() -> {
      Key.check(key);
      condition.checkRead();
      int required = required(consistency);
      if (required <= 1) {
        return CompletableFuture.completedFuture(local.entry(key));
      }
      Quorum read =
          new Quorum(
              numbers.incrementAndGet(),
              Buckets.of(key),
              0,
              ByteString.emptyByteString(),
              required,
              others());
      return await(read, consistency.timeout(), QuorumNotReachedException::ofRead)
          .thenApply(_ -> local.entry(key));
    });
  }

  @Override
  public CompletionStage<Optional<Entry>> find(String key, StoreSession session, Duration timeout) {
    return Failures.attempt(() -> {
      Key.check(key);
      condition.checkRead();
      Set<String> others = new TreeSet<>(session.nodesOf(key));
      others.remove(writer.replica().name());
      others.removeIf(isRetired);
      if (others.isEmpty()) {
        return CompletableFuture.completedFuture(local.entry(key));
      }
      Quorum read =
          new Quorum(
              numbers.incrementAndGet(),
              Buckets.of(key),
              0,
              ByteString.emptyByteString(),
              others.size() + 1,
              others);
      return await(read, timeout, QuorumNotReachedException::ofRead)
          .thenApply(_ -> local.entry(key));
    });
  }

  @Override
  public StoreSession seen(String key) {
    return StoreSession.of(key, writer.replica().name());
  }

  private interface Failure {
    QuorumNotReachedException of(int reached, int required, Duration waited);
  }

  private CompletionStage<Void> await(Quorum quorum, Duration timeout, Failure failure) {
    loop.await(quorum);
    return quorum
        .done()
        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
        .handle((_, error) -> {
          if (error instanceof TimeoutException) {
            throw failure.of(quorum.reached(), quorum.required(), timeout);
          }
          if (error != null) {
            throw new CompletionException(error);
          }
          return null;
        });
  }

  @Override
  public List<Entry> keys(String prefix, String after, int limit) {
    LocalStore.checkLimit(limit);
    condition.checkRead();
    return local.keys(prefix, after, limit);
  }

  /**
   * Returns whether the store has caught up with all reachable peers since it started. Until then,
   * it may be missing keys that they have.
   */
  public boolean hasMetPeers() {
    return loop.hasMetPeers();
  }

  /** Returns the number of keys on this node. O(1). */
  public int size() {
    return local.size();
  }

  @Override
  public Subscription subscribe(String key, Consumer<Change> listener) {
    Key.check(key);
    return subscriptions.toKey(key, local::entry, listener);
  }

  @Override
  public Subscription subscribePrefix(String prefix, Consumer<Change> listener) {
    return subscribePrefix(prefix, listener, _ -> {});
  }

  @Override
  public Subscription subscribePrefix(
      String prefix, Consumer<Change> listener, IntConsumer present) {
    return subscriptions.toPrefix(
        prefix,
        local::entry,
        () -> local.keys(prefix, "", MAX_PREFIX_KEYS).iterator(),
        listener,
        present);
  }
}
