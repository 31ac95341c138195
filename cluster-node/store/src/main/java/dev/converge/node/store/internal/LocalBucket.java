package dev.converge.node.store.internal;

import dev.converge.crdt.ORMap;
import dev.converge.crdt.Variant;
import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.causal.CausalType;
import dev.converge.crdt.causal.DotMap;
import dev.converge.crdt.causal.DotStore;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.Key;
import dev.converge.node.store.KeyTypeMismatchException;
import dev.converge.node.store.Mutation;
import dev.converge.node.store.NoRightsException;
import dev.converge.node.store.SequenceValue;
import dev.converge.node.store.StoreLimitException;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.Writer;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.node.store.internal.bucket.Digest;
import dev.converge.node.store.internal.bucket.DotRuns;
import dev.converge.node.store.internal.bucket.Page;
import dev.converge.node.store.internal.bucket.ProcessRuns;
import dev.converge.node.store.internal.bucket.UnsentDeltas;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * This node's copy of one bucket, which serves all its reads and writes. It belongs to the process
 * rather than to the cluster's ActorSystem, so it survives a new ActorSystem and never uses a dot
 * twice.
 *
 * <p>In a durable store, peers see only the {@linkplain #shared saved} state, which lags behind the
 * state that local reads see.
 *
 * <p>Thread-safe: reads take no lock, and writes take the bucket's lock.
 */
public final class LocalBucket {
  /** The maximum length of a received run of dots that does not continue the causal context. */
  private static final long MAX_LOOSE_RUN = 10_000_000;

  /** The most dots of a bucket that can be visited in about a millisecond. */
  private static final int QUICK_DOTS = 10_000;

  /** The number of earlier states that are recognized by their digest. */
  private static final int HISTORY = 4;

  /**
   * A transition from one state to the next.
   *
   * @param delta the delta that was joined; for an awaited write, it includes all earlier unsent
   *     writes
   * @param base the writer's sequence number before that delta
   * @param after the resulting state
   * @param changed the keys whose value may have changed
   * @param created the changed keys that did not exist before
   * @param removed the changed keys that no longer exist
   * @param isChange whether the state has changed
   */
  public record Step(
      ORMap<String, Variant> delta,
      long base,
      ORMap<String, Variant> after,
      List<String> changed,
      List<String> created,
      List<String> removed,
      boolean isChange) {
    static Step none(ORMap<String, Variant> delta, ORMap<String, Variant> state) {
      return new Step(delta, 0, state, List.of(), List.of(), List.of(), false);
    }

    /** Returns a key's value after this step. */
    public <V extends CausalCrdt<V>> V valueOf(Key<V> key) {
      CausalType<V> type = key.type().causal();
      Causal<DotMap<String, DotStore>> variant =
          Variant.type().at(after.causal(), key.name()).causal();
      if (variant.store().containsKey(type.name())) {
        return type.at(variant, type.name());
      }
      return after
          .get(key.name())
          .flatMap(v -> v.get(key.type().causal()))
          .orElseGet(key.type().causal()::empty);
    }
  }

  /**
   * The delta sent to peers for an awaited write.
   *
   * @param delta the delta to join
   * @param base the writer's sequence number before that delta
   */
  public record OutgoingDelta(ORMap<String, Variant> delta, long base) {}

  /**
   * The state that peers may see.
   *
   * @param state the values and their causal context
   * @param hash the hash of the values
   * @param isAll whether it is the entire local state
   */
  public record Shared(ORMap<String, Variant> state, long hash, boolean isAll) {}

  /**
   * The changes to send and save since the last call.
   *
   * @param own the local writes to send to peers; null if there are none
   * @param base the writer's sequence number before those writes
   * @param other the other changes to save; null if there are none
   * @param isWidened whether the causal context has grown by more than these deltas
   * @param state the entire bucket, including these changes
   * @param hash the hash of that state
   * @param saved completed once the state is saved; null if nothing waits for that
   */
  public record Unsaved(
      @Nullable ORMap<String, Variant> own,
      long base,
      @Nullable ORMap<String, Variant> other,
      boolean isWidened,
      ORMap<String, Variant> state,
      long hash,
      @Nullable CompletableFuture<Void> saved) {
    private Unsaved with(ORMap<String, Variant> joined) {
      return new Unsaved(joined, base, other, isWidened, state, hash, saved);
    }
  }

  private final SizeGuard sizes;
  private final boolean isDurable;
  private volatile ORMap<String, Variant> state = Buckets.EMPTY;

  // Guarded by this:

  private long hash;
  private ORMap<String, Variant> savedState = Buckets.EMPTY;
  private long savedHash;

  private UnsentDeltas unsent = new UnsentDeltas();

  /** The awaited writes that have not been sent yet, in order. */
  private final Deque<OutgoingDelta> awaited = new ArrayDeque<>(0);

  private @Nullable ORMap<String, Variant> unsavedOther;
  private boolean isWidened;
  private @Nullable CompletableFuture<Void> whenSaved;

  /** True once no write of an earlier process run can still be missing; see {@link #seal}. */
  private boolean isSealed;

  private @Nullable CausalContext digested;
  private long contextDigest;

  /** The digest of {@link #shared}, unless {@link #isDigestStale}. */
  private long digest;

  private boolean isDigestStale;

  /** The digests of the last batches of changes, the latest first; null until there is one. */
  private long @Nullable [] history;

  public LocalBucket(StoreLimits limits, boolean isDurable) {
    this.sizes = new SizeGuard(limits);
    this.isDurable = isDurable;
  }

  public ORMap<String, Variant> state() {
    return state;
  }

  /** Returns false for a large bucket, and for a text or list, which may have to be decoded. */
  boolean isQuick(String key) {
    DotMap<String, DotStore> values = Buckets.store(state);
    return values.size() <= QUICK_DOTS && !Generations.hasSequence(values.get(key));
  }

  /** Returns the state that peers may see. */
  public synchronized Shared shared() {
    return isDurable
        ? new Shared(savedState, savedHash, savedState == state)
        : new Shared(state, hash, true);
  }

  /** Returns whether peers may see the entire local state. */
  public boolean isFullyShared() {
    return !isDurable || state == Buckets.EMPTY || isSaved();
  }

  private synchronized boolean isSaved() {
    return savedState == state;
  }

  /** Returns the digest of {@link #shared}; 0 if that is empty. */
  public long digest() {
    return state == Buckets.EMPTY ? 0 : digestOfShared();
  }

  // Comparisons visit every bucket several times a second, so this rarely looks at the state.
  private synchronized long digestOfShared() {
    if (isDigestStale) {
      CausalContext context = Buckets.context(isDurable ? savedState : state);
      if (context != digested) {
        contextDigest = Digest.of(context);
        digested = context;
      }
      digest = context.isEmpty() ? 0 : Digest.mix(isDurable ? savedHash : hash) + contextDigest;
      isDigestStale = false;
    }
    return digest;
  }

  /**
   * Returns whether {@link #shared} recently had this digest. A bucket only learns, so a copy with
   * that digest holds nothing new. False means nothing.
   */
  synchronized boolean hasHad(long earlier) {
    if (history != null && earlier != 0) {
      for (long each : history) {
        if (each == earlier) {
          return true;
        }
      }
    }
    return false;
  }

  private void remember() {
    if (history == null) {
      history = new long[HISTORY];
    }
    long now = digestOfShared();
    if (history[0] != now) {
      System.arraycopy(history, 0, history, 1, HISTORY - 1);
      history[0] = now;
    }
  }

  private void become(ORMap<String, Variant> next) {
    state = next;
    isDigestStale |= !isDurable;
  }

  /** Applies a write that may use more memory. */
  public <V extends CausalCrdt<V>> Step update(
      Key<V> key, Mutation<V> mutation, Writer writer, boolean isAwaited) {
    return update(key, mutation, writer, isAwaited, true, Optional::empty);
  }

  /**
   * Applies a write.
   *
   * @param isAwaited whether the caller sends the delta to the peers itself
   * @param mayGrow whether the write may use more memory
   * @param otherMembers the other members of the replica set; empty while there is no set
   * @throws NoRightsException if it transfers rights to a node that is not a member
   * @throws KeyTypeMismatchException if the key's visible value has another type
   * @throws StoreLimitException if the value would become too large, or may not grow
   */
  public <V extends CausalCrdt<V>> Step update(
      Key<V> key,
      Mutation<V> mutation,
      Writer writer,
      boolean isAwaited,
      boolean mayGrow,
      Supplier<Optional<Set<String>>> otherMembers) {
    synchronized (this) {
      ORMap<String, Variant> before =
          Buckets.widened(
              state,
              ProcessRuns.begun(Buckets.context(state), writer.replica(), writer.life(), isSealed));
      Variant present = Variant.type().at(before.causal(), key.name());
      DotStore was = present.causal().store().isEmpty() ? null : present.causal().store();
      if (was != null) {
        NestedValues.requireType(Optional.of(present), key.name(), key.type());
      }
      Edit<V> edit = new Edit<>(key.name(), mutation, writer);
      Variant change = present.update(writer.replica(), key.type().causal(), edit);
      if (key.type().equals(StoreType.BOUNDEDCOUNTER) || key.type().equals(StoreType.ORMAP)) {
        Transfers.requireMembers(was, change.causal().store(), otherMembers);
      }
      ORMap<String, Variant> delta =
          Buckets.TYPE.restoreUnchecked(
              Causal.nested(before.causal(), key.name(), change.causal()));
      ORMap<String, Variant> after = before.merge(delta);
      if (after == before) {
        return Step.none(delta, state);
      }
      if (!mayGrow && !edit.isDeletion) {
        SizeGuard.checkNoGrowth(key.name(), before, after);
      }
      DotStore is = Buckets.store(after).get(key.name());
      sizes.check(key.name(), change.causal().store(), was, is, edit.isDeletion);
      CausalContext seen = Buckets.context(state);
      boolean isOpening =
          before != state && isSealed && seen.next(writer.replica()).sequence() == 1;
      isWidened |= before != state;
      Step step = own(before, delta, after, key.name(), writer, isAwaited);
      if (isOpening) {
        // The delta shows peers that no earlier dots exist, so their contexts have no gap.
        unsent.widen(writer.replica(), writer.life());
      }
      return step;
    }
  }

  /** Applies a mutation, and notes whether it only deletes from a list or a text. */
  private static final class Edit<V extends CausalCrdt<V>> implements UnaryOperator<V> {
    private final String key;
    private final Mutation<V> mutation;
    private final Writer writer;
    private boolean isDeletion;

    Edit(String key, Mutation<V> mutation, Writer writer) {
      this.key = key;
      this.mutation = mutation;
      this.writer = writer;
    }

    @Override
    public V apply(V value) {
      V change =
          CheckedUpdate.deltaOf(key, value, writer.replica(), it -> mutation.apply(it, writer));
      isDeletion = change instanceof SequenceValue<?, ?> edit && edit.isDeletion();
      return change;
    }
  }

  /** Removes all observed values of {@code key}. */
  public Step remove(String key, Writer writer, boolean isAwaited) {
    synchronized (this) {
      ORMap<String, Variant> before = state;
      ORMap<String, Variant> delta = Generations.removal(before, key);
      ORMap<String, Variant> after = before.merge(delta);
      sizes.removed(key);
      return after == before
          ? Step.none(delta, after)
          : own(before, delta, after, key, writer, isAwaited);
    }
  }

  private Step own(
      ORMap<String, Variant> before,
      ORMap<String, Variant> delta,
      ORMap<String, Variant> after,
      String key,
      Writer writer,
      boolean isAwaited) {
    DotStore store = Buckets.store(delta);
    CausalContext seen = Buckets.context(before);
    // Each dot in a local delta's context is either live here or new, so no lookup is needed.
    Buckets.context(delta)
        .forEach(dot -> {
          long own = Digest.of(dot.replica(), dot.sequence());
          if (store.contains(dot)) {
            hash += seen.contains(dot) ? 0 : own;
          } else if (seen.contains(dot)) {
            hash -= own;
          }
        });
    become(after);
    unsent.add(delta, seen.next(writer.replica()));
    long base = unsent.base();
    ORMap<String, Variant> outgoing = delta;
    if (isAwaited) {
      // The caller sends all unsent deltas with this one, so that they arrive in order.
      outgoing = unsent.joined();
      unsent = new UnsentDeltas();
      unsavedOther = isDurable ? joined(unsavedOther, outgoing) : null;
      awaited.add(new OutgoingDelta(outgoing, base));
    }
    List<String> one = List.of(key);
    boolean was = before.containsKey(key);
    boolean is = after.containsKey(key);
    return new Step(
        outgoing,
        base,
        after,
        one,
        is && !was ? one : List.of(),
        was && !is ? one : List.of(),
        true);
  }

  /**
   * Returns the delta to send for a saved, awaited write, including earlier writes that are still
   * unsent. Waiters wake in any order, and a node accepts no delta before its predecessors.
   */
  public synchronized OutgoingDelta takeOutgoing(Step step) {
    if (awaited.stream().noneMatch(outgoing -> outgoing.delta() == step.delta())) {
      return new OutgoingDelta(step.delta(), step.base()); // a later write has already sent it
    }
    OutgoingDelta first = awaited.remove();
    ORMap<String, Variant> all = first.delta();
    for (OutgoingDelta last = first; last.delta() != step.delta(); ) {
      last = awaited.remove();
      all = all.merge(last.delta());
    }
    return new OutgoingDelta(all, first.base());
  }

  private static ORMap<String, Variant> joined(
      @Nullable ORMap<String, Variant> pending, ORMap<String, Variant> delta) {
    return pending == null ? delta : pending.merge(delta);
  }

  // Gaps between process runs: see ProcessRuns

  /**
   * Closes the gap between the process runs of {@code writer}, making their sequence numbers
   * contiguous in the context. Every node must have reported that it knows no further dot of an
   * earlier run, so that the numbers in between were never used or are permanently lost.
   */
  public synchronized boolean seal(Writer writer) {
    isSealed = true;
    CausalContext context = Buckets.context(state);
    CausalContext sealed = ProcessRuns.sealed(context, writer.replica(), writer.life());
    widen(sealed);
    return sealed != context;
  }

  synchronized boolean isSealed() {
    return isSealed;
  }

  /** Returns whether dots of an earlier process run are here, and the gap after them is open. */
  public boolean hasGap(Writer writer) {
    ORMap<String, Variant> present = state;
    return present != Buckets.EMPTY
        && ProcessRuns.hasGap(Buckets.context(present), writer.replica(), writer.life());
  }

  /** Removes the sequence parts whose roots were in a gap that has been closed. O(keys). */
  synchronized Step sweep() {
    List<Dot> garbage = new ArrayList<>(0);
    for (Map.Entry<String, DotStore> key : Buckets.store(state)) {
      garbage.addAll(Generations.garbage(key.getValue(), Buckets.context(state)));
    }
    return garbage.isEmpty() ? Step.none(Buckets.EMPTY, state) : join(Buckets.removal(garbage));
  }

  /** Returns the dots seen of {@code replica}, up to {@code last}. */
  public DotRuns known(ReplicaId replica, long last) {
    return ProcessRuns.known(Buckets.context(state), replica, last);
  }

  /**
   * Marks all dots of {@code replica} up to {@code last}, the first of its current process run, as
   * observed, provided that exactly {@code known} was observed of them. Returns whether the gap is
   * closed now.
   */
  synchronized boolean close(ReplicaId replica, long last, DotRuns known) {
    CausalContext closed = ProcessRuns.closed(Buckets.context(state), replica, last, known);
    if (closed != null) {
      widen(closed);
    }
    return closed != null;
  }

  private void widen(CausalContext context) {
    if (!context.equals(Buckets.context(state))) {
      become(Buckets.widened(state, context));
      isWidened = true;
    }
  }

  // Changes from peers

  /**
   * Joins a peer's delta, and removes the parts of deleted sequences that it leaves. O(delta · log
   * n).
   *
   * @throws dev.converge.crdt.causal.DotConflictException if a dot identifies two different writes;
   *     nothing has changed then
   */
  public synchronized Step join(ORMap<String, Variant> delta) {
    ORMap<String, Variant> before = state;
    ORMap<String, Variant> after = before.merge(delta);
    if (after == before) {
      return Step.none(delta, after);
    }
    List<Dot> garbage = new ArrayList<>(0);
    long[] change = {0};
    List<String> changed = new ArrayList<>();
    List<String> created = new ArrayList<>();
    List<String> removed = new ArrayList<>();
    DotMap<String, DotStore> old = Buckets.store(before);
    DotMap<String, DotStore> now = Buckets.store(after);
    DotMap<String, DotStore> written = Buckets.store(delta);
    CausalContext context = Buckets.context(delta);
    CausalContext seen = Buckets.context(before);
    old.forEachChangedKey(
        now,
        key -> {
          DotStore was = old.get(key);
          DotStore is = now.get(key);
          changed.add(key);
          if (was == null) {
            created.add(key);
          } else if (is == null) {
            removed.add(key);
          }
          change[0] += Digest.change(was, seen, is, written.get(key), context);
          garbage.addAll(Generations.garbage(is, Buckets.context(after)));
        });
    if (!garbage.isEmpty()) {
      return join(delta.merge(Buckets.removal(garbage)));
    }
    changed.forEach(key -> sizes.joined(key, old.get(key), now.get(key)));
    hash += change[0];
    become(after);
    if (isDurable) {
      unsavedOther = joined(unsavedOther, delta);
    }
    return new Step(delta, 0, after, changed, created, removed, true);
  }

  /**
   * Joins the missing dots of {@code page}, removes those that it reports as dead, and adopts its
   * causal context. This is one atomic step, so that no value is removed before its replacement
   * arrives, and no dot arrives without the removals that it implies. It does not close the gap
   * before the current process run of {@code own}; only {@link #seal} does.
   *
   * @param given the delta with all missing dots
   */
  public synchronized Step finish(Page page, ORMap<String, Variant> given, Writer own) {
    List<Dot> dead = new ArrayList<>();
    Buckets.context(given)
        .forEach(dot -> {
          if (!Buckets.store(given).contains(dot)) {
            dead.add(dot);
          }
        });
    addDead(Buckets.store(state), page, dead);
    Step step = join(Buckets.delta(Buckets.store(given), dead));
    CausalContext[] context = {Buckets.context(state)};
    page.seen()
        .forEachRun((replica, first, last) -> {
          boolean continues = context[0].vector().get(replica) >= first - 1;
          if (replica.equals(own.replica()) && first <= own.life() && last >= own.life()) {
            return;
          }
          if (continues || last - first < MAX_LOOSE_RUN) {
            context[0] = context[0].withRange(replica, first, last);
          }
        });
    CausalContext old = Buckets.context(state);
    widen(context[0]);
    Step swept = sweep(); // the adopted context may include a root
    return new Step(
        step.delta(),
        0,
        state,
        both(step.changed(), swept.changed()),
        step.created(),
        both(step.removed(), swept.removed()),
        step.isChange() || old != Buckets.context(state));
  }

  private static List<String> both(List<String> some, List<String> more) {
    if (more.isEmpty()) {
      return some;
    }
    List<String> all = new ArrayList<>(some);
    all.addAll(more);
    return all;
  }

  private static void addDead(DotStore store, Page page, List<Dot> dead) {
    store.forEachDotParts((replica, sequence) -> {
      if (page.isDead(replica, sequence)) {
        dead.add(new Dot(replica, sequence));
      }
    });
  }

  // Changes to send and save

  /** Returns the changes since the last call; null if there are none. For one thread. */
  public @Nullable Unsaved takeUnsaved() {
    UnsentDeltas own;
    Unsaved others;
    synchronized (this) {
      if (!isDurable) {
        remember();
      }
      if (unsent.isEmpty() && unsavedOther == null && !isWidened && whenSaved == null) {
        return null;
      }
      own = unsent;
      others = new Unsaved(null, own.base(), unsavedOther, isWidened, state, hash, whenSaved);
      unsent = new UnsentDeltas();
      unsavedOther = null;
      isWidened = false;
      whenSaved = null;
    }
    return own.isEmpty() ? others : others.with(own.joined());
  }

  /** Records that {@code taken} is saved. */
  public void saved(Unsaved taken) {
    CompletableFuture<Void> waiter = null;
    synchronized (this) {
      savedState = taken.state();
      savedHash = taken.hash();
      isDigestStale = true;
      remember();
      if (savedState == state) {
        waiter = whenSaved; // by a caller that arrived after takeUnsaved
        whenSaved = null;
      }
    }
    if (taken.saved() != null) {
      taken.saved().complete(null);
    }
    if (waiter != null) {
      waiter.complete(null);
    }
  }

  /** Requeues {@code taken} after a failed save. */
  synchronized void notSaved(Unsaved taken) {
    if (taken.own() != null) {
      unsent.addFirst(taken.own(), taken.base());
    }
    unsavedOther = taken.other() == null ? unsavedOther : joined(unsavedOther, taken.other());
    isWidened |= taken.isWidened();
    CompletableFuture<Void> earlier = taken.saved();
    if (whenSaved == null) {
      whenSaved = earlier;
    } else if (earlier != null) {
      whenSaved.thenRun(() -> earlier.complete(null));
    }
  }

  /** Marks the entire bucket as unsaved; returns false if it is empty. */
  synchronized boolean saveAgain() {
    isWidened |= state != Buckets.EMPTY;
    return isWidened;
  }

  /** Completes when the current state is saved; immediately if the store is not durable. */
  synchronized CompletableFuture<Void> whenSaved() {
    if (!isDurable || savedState == state) {
      return CompletableFuture.completedFuture(null);
    }
    if (whenSaved == null) {
      whenSaved = new CompletableFuture<>();
    }
    return whenSaved;
  }

  /** Loads the saved state; must be called before anything else. */
  synchronized void load(ORMap<String, Variant> loaded) {
    state = loaded;
    hash = Digest.of(Buckets.store(loaded));
    savedState = loaded;
    savedHash = hash;
    isDigestStale = true;
  }
}
