package dev.converge.node.store;

import dev.converge.crdt.ORMap;
import dev.converge.crdt.Variant;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.causal.DotMap;
import dev.converge.crdt.causal.DotStore;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.bucket.Buckets;
import dev.converge.node.store.bucket.Digest;
import dev.converge.node.store.bucket.DotRuns;
import dev.converge.node.store.bucket.Page;
import dev.converge.node.store.bucket.UnsentDeltas;
import dev.converge.node.store.bucket.WriterRuns;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * This node's copy of one bucket: what everything is read from and every write is made on. It
 * belongs to the process, not to the cluster's ActorSystem, so a new ActorSystem finds it unharmed
 * and no dot is ever minted twice.
 *
 * <p>Where the store is durable, other nodes are shown what is {@linkplain #shared saved}, which
 * lags behind what is read here.
 *
 * <p>Thread-safe: reads take no lock, writes one per bucket.
 */
public final class LocalBucket {
  /** A run of dots that does not continue what was seen is not taken in if it is longer. */
  private static final long MAX_LOOSE_RUN = 10_000_000;

  /**
   * A step from one state to the next.
   *
   * @param delta what was joined; of an awaited write, with all that was written before and not
   *     told of
   * @param base how far the writer had counted before that
   * @param after the state then
   * @param changed the keys that may show something else
   * @param came those of them that were not there before
   * @param gone those of them that are not there any more
   * @param isChange whether anything is different
   */
  public record Step(
      ORMap<String, Variant> delta,
      long base,
      ORMap<String, Variant> after,
      List<String> changed,
      List<String> came,
      List<String> gone,
      boolean isChange) {
    static Step none(ORMap<String, Variant> delta, ORMap<String, Variant> state) {
      return new Step(delta, 0, state, List.of(), List.of(), List.of(), false);
    }

    /** Returns a key's value after this step. */
    public <V extends CausalCrdt<V>> V valueOf(Key<V> key) {
      return after
          .get(key.name())
          .flatMap(v -> v.get(key.type().causal()))
          .orElseGet(key.type().causal()::empty);
    }
  }

  /**
   * The delta sent to peers for an awaited write.
   *
   * @param delta what to join
   * @param base how far the writer had counted before that
   */
  public record Told(ORMap<String, Variant> delta, long base) {}

  /**
   * The state that peers may see.
   *
   * @param state values and what was seen
   * @param hash of the values
   * @param isAll whether that is all that is here
   */
  public record Shared(ORMap<String, Variant> state, long hash, boolean isAll) {}

  /**
   * The changes to send and save since the last call.
   *
   * @param own writes made here that others are to be told of; null if there are none
   * @param base how far the writer had counted before those
   * @param other whatever else is to be saved; null if there is nothing
   * @param isWidened whether more was seen than the deltas say
   * @param state all of the bucket, with these in it
   * @param hash its hash
   * @param saved to complete when it is saved; null if nobody has asked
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

  private UnsentDeltas untold = new UnsentDeltas();

  /** Awaited writes that nobody has been told of, in their order. */
  private final Deque<Told> awaited = new ArrayDeque<>(0);

  private @Nullable ORMap<String, Variant> unsavedOther;
  private boolean isWidened;
  private @Nullable CompletableFuture<Void> whenSaved;

  /** No write of an earlier life of this node can be unknown to all; see {@link #seal}. */
  private boolean isSealed;

  private @Nullable CausalContext digested;
  private long contextDigest;

  public LocalBucket(StoreLimits limits, boolean isDurable) {
    this.sizes = new SizeGuard(limits);
    this.isDurable = isDurable;
  }

  public ORMap<String, Variant> state() {
    return state;
  }

  /** Returns the state that peers may see. */
  public synchronized Shared shared() {
    return isDurable
        ? new Shared(savedState, savedHash, savedState == state)
        : new Shared(state, hash, true);
  }

  /** Returns whether others may be shown all that is here. */
  public boolean isAllShown() {
    return !isDurable || state == Buckets.EMPTY || shared().isAll();
  }

  /** Returns the digest of {@link #shared}; 0 if that is empty. */
  public long digest() {
    return state == Buckets.EMPTY ? 0 : digestOfAll();
  }

  private synchronized long digestOfAll() {
    Shared shared = shared();
    CausalContext context = Buckets.context(shared.state());
    if (context.isEmpty()) {
      return 0;
    }
    if (context != digested) {
      contextDigest = Digest.of(context);
      digested = context;
    }
    return Digest.mix(shared.hash()) + contextDigest;
  }

  /** Makes a write, with room in memory. */
  public <V extends CausalCrdt<V>> Step update(
      Key<V> key, Mutation<V> mutation, Writer writer, boolean isAwaited) {
    return update(key, mutation, writer, isAwaited, true);
  }

  /**
   * Makes a write.
   *
   * @param isAwaited whether its writer tells others itself
   * @param mayGrow whether it may take more memory
   * @throws KeyTypeMismatchException if the key shows another type
   * @throws StoreLimitException if the value would become too large, or may not grow
   */
  public <V extends CausalCrdt<V>> Step update(
      Key<V> key, Mutation<V> mutation, Writer writer, boolean isAwaited, boolean mayGrow) {
    synchronized (this) {
      ORMap<String, Variant> before =
          Buckets.widened(
              state,
              WriterRuns.begun(Buckets.context(state), writer.replica(), writer.life(), isSealed));
      NestedValues.requireType(before.get(key.name()), key.name(), key.type());
      boolean[] isDeletion = {false};
      ORMap<String, Variant> delta =
          before.update(
              key.name(),
              v ->
                  v.update(
                      writer.replica(),
                      key.type().causal(),
                      value -> {
                        V change = mutation.apply(value, writer);
                        isDeletion[0] =
                            change instanceof SequenceValue<?, ?> edit && edit.isDeletion();
                        return change;
                      }));
      ORMap<String, Variant> after = before.merge(delta);
      if (after == before) {
        return Step.none(delta, state);
      }
      if (!mayGrow && !isDeletion[0]) {
        SizeGuard.checkNoGrowth(key.name(), before, after);
      }
      sizes.check(key.name(), delta, before, after, isDeletion[0]);
      CausalContext seen = Buckets.context(state);
      boolean isOpening =
          before != state && isSealed && seen.next(writer.replica()).sequence() == 1;
      isWidened |= before != state;
      Step step = own(before, delta, after, key.name(), writer, isAwaited);
      if (isOpening) {
        // Others learn with it that there is nothing before, so their contexts have no gap.
        untold.widen(writer.replica(), writer.life());
      }
      return step;
    }
  }

  /** Removes all that is seen under {@code key}. */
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
    // What the delta of a write has seen is alive here, or new: no need to look each up.
    Buckets.context(delta)
        .forEach(
            dot -> {
              long own = Digest.of(dot.replica(), dot.sequence());
              if (store.contains(dot)) {
                hash += own;
              } else if (seen.contains(dot)) {
                hash -= own;
              }
            });
    state = after;
    untold.add(delta, seen.next(writer.replica()));
    long base = untold.base();
    ORMap<String, Variant> told = delta;
    if (isAwaited) {
      // Whoever waits tells of all, so that nothing is told of before it.
      told = untold.joined();
      untold = new UnsentDeltas();
      unsavedOther = isDurable ? joined(unsavedOther, told) : null;
      awaited.add(new Told(told, base));
    }
    List<String> one = List.of(key);
    boolean was = before.containsKey(key);
    boolean is = after.containsKey(key);
    return new Step(
        told, base, after, one, is && !was ? one : List.of(), was && !is ? one : List.of(), true);
  }

  /**
   * Returns the delta to send for a saved, awaited write, including earlier writes that are still
   * unsent. Waiters wake in any order, and a node accepts no delta before its predecessors.
   */
  public synchronized Told tell(Step step) {
    if (awaited.stream().noneMatch(told -> told.delta() == step.delta())) {
      return new Told(step.delta(), step.base()); // a later one has told of it already
    }
    Told first = awaited.remove();
    ORMap<String, Variant> all = first.delta();
    for (Told last = first; last.delta() != step.delta(); ) {
      last = awaited.remove();
      all = all.merge(last.delta());
    }
    return new Told(all, first.base());
  }

  private static ORMap<String, Variant> joined(
      @Nullable ORMap<String, Variant> pending, ORMap<String, Variant> delta) {
    return pending == null ? delta : pending.merge(delta);
  }

  // The lives of a writer: see Lives

  /**
   * Closes the gap between the lives of {@code writer}, making their numbers contiguous in the
   * context. Every node must have reported that it knows no further dot of an earlier life, so that
   * the numbers in between were never minted or are lost for ever.
   */
  public synchronized boolean seal(Writer writer) {
    isSealed = true;
    CausalContext context = Buckets.context(state);
    CausalContext sealed = WriterRuns.sealed(context, writer.replica(), writer.life());
    widen(sealed);
    return sealed != context;
  }

  synchronized boolean isSealed() {
    return isSealed;
  }

  /** Returns whether dots of an earlier life are here, and the gap after them is open. */
  public boolean hasGap(Writer writer) {
    ORMap<String, Variant> present = state;
    return present != Buckets.EMPTY
        && WriterRuns.hasGap(Buckets.context(present), writer.replica(), writer.life());
  }

  /**
   * Removes what a gap that was closed has left of sequences: their roots may have been in it.
   * O(keys).
   */
  synchronized Step sweep() {
    List<Dot> garbage = new ArrayList<>(0);
    for (Map.Entry<String, DotStore> key : Buckets.store(state)) {
      garbage.addAll(Generations.garbage(key.getValue(), Buckets.context(state)));
    }
    return garbage.isEmpty() ? Step.none(Buckets.EMPTY, state) : join(Buckets.removal(garbage));
  }

  /** Returns the dots seen of {@code replica}, up to {@code last}. */
  public DotRuns known(ReplicaId replica, long last) {
    return WriterRuns.known(Buckets.context(state), replica, last);
  }

  /**
   * Takes for seen all of {@code replica} up to {@code last}, which its present life has minted
   * first, if what was seen of that here is just {@code known}; whether it is so now.
   */
  synchronized boolean close(ReplicaId replica, long last, DotRuns known) {
    CausalContext closed = WriterRuns.closed(Buckets.context(state), replica, last, known);
    if (closed != null) {
      widen(closed);
    }
    return closed != null;
  }

  private void widen(CausalContext context) {
    if (!context.equals(Buckets.context(state))) {
      state = Buckets.widened(state, context);
      isWidened = true;
    }
  }

  // What other nodes say

  /**
   * Joins a delta that came from elsewhere. O(delta · log n). What it leaves of sequences that were
   * removed goes with it.
   *
   * @throws dev.converge.crdt.causal.DotConflictException if a dot stands for two things; nothing
   *     has changed then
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
    List<String> came = new ArrayList<>();
    List<String> gone = new ArrayList<>();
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
            came.add(key);
          } else if (is == null) {
            gone.add(key);
          }
          change[0] += Digest.change(was, seen, is, written.get(key), context);
          garbage.addAll(Generations.garbage(is, Buckets.context(after)));
        });
    if (!garbage.isEmpty()) {
      return join(delta.merge(Buckets.removal(garbage)));
    }
    changed.forEach(key -> sizes.joined(key, old.get(key), now.get(key)));
    hash += change[0];
    state = after;
    if (isDurable) {
      unsavedOther = joined(unsavedOther, delta);
    }
    return new Step(delta, 0, after, changed, came, gone, true);
  }

  /**
   * Joins what was missing of {@code page}, takes away what is dead by it, and takes over what was
   * seen there: in one step, so nobody sees a value without the write that takes another's place,
   * and no dot is here without the knowledge of which others are dead. The gap before this life of
   * {@code own} is not closed by it, which is for {@link #seal} to do.
   *
   * @param given all that was missing
   */
  public synchronized Step finish(Page page, ORMap<String, Variant> given, Writer own) {
    List<Dot> dead = new ArrayList<>();
    Buckets.context(given)
        .forEach(
            dot -> {
              if (!Buckets.store(given).contains(dot)) {
                dead.add(dot);
              }
            });
    addDead(Buckets.store(state), page, dead);
    Step step = join(Buckets.delta(Buckets.store(given), dead));
    CausalContext[] context = {Buckets.context(state)};
    page.seen()
        .forEachRun(
            (replica, first, last) -> {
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
    Step swept = sweep(); // a root may be among what was seen there
    return new Step(
        step.delta(),
        0,
        state,
        both(step.changed(), swept.changed()),
        step.came(),
        both(step.gone(), swept.gone()),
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
    store.forEachDotParts(
        (replica, sequence) -> {
          if (page.isDead(replica, sequence)) {
            dead.add(new Dot(replica, sequence));
          }
        });
  }

  // What is to be told and saved

  /** Returns the changes since the last call; null if there are none. For one thread. */
  public @Nullable Unsaved takeUnsaved() {
    UnsentDeltas own;
    Unsaved others;
    synchronized (this) {
      if (untold.isEmpty() && unsavedOther == null && !isWidened && whenSaved == null) {
        return null;
      }
      own = untold;
      others = new Unsaved(null, own.base(), unsavedOther, isWidened, state, hash, whenSaved);
      untold = new UnsentDeltas();
      unsavedOther = null;
      isWidened = false;
      whenSaved = null;
    }
    return own.isEmpty() ? others : others.with(own.joined());
  }

  /** Records that {@code taken} is saved. */
  public void saved(Unsaved taken) {
    CompletableFuture<Void> asked = null;
    synchronized (this) {
      savedState = taken.state();
      savedHash = taken.hash();
      if (savedState == state) {
        asked = whenSaved; // by somebody who came after the taking
        whenSaved = null;
      }
    }
    if (taken.saved() != null) {
      taken.saved().complete(null);
    }
    if (asked != null) {
      asked.complete(null);
    }
  }

  /** Requeues {@code taken} after a failed save. */
  synchronized void notSaved(Unsaved taken) {
    if (taken.own() != null) {
      untold.addFirst(taken.own(), taken.base());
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

  /** Has all that is here saved once more; false if there is nothing. */
  synchronized boolean saveAgain() {
    isWidened |= state != Buckets.EMPTY;
    return isWidened;
  }

  /** Completes when all that is here now is saved; at once where nothing is. */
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
  }
}
