package dev.converge.crdt;

import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.CausalType;
import dev.converge.crdt.causal.DotFun;
import dev.converge.crdt.causal.DotMap;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;

/**
 * A remove-wins set. A removal wins over a concurrent add of the same element, so an element is
 * present only if it was added after every removal of it had been observed.
 *
 * <p>Use it for permissions, blocklists or subscriptions, where wrongly including an element is
 * worse than wrongly excluding it. Removing an absent element also takes effect against concurrent
 * adds.
 *
 * <pre>{@code
 * RWSet<String> admins = RWSet.empty();
 * admins = admins.with(phone, "ann");
 * RWSet<String> removed = admins.without(phone, "ann");
 * RWSet<String> added = admins.with(laptop, "ann");
 * boolean in = removed.merge(added).contains("ann");      // false
 * }</pre>
 *
 * <p><b>Removal records.</b> The set keeps a record (tombstone) of each removal, because a
 * concurrent add may still be in flight. The record is deleted by a later add, by {@link #clear},
 * by the removal of an enclosing {@link ORMap} key, or by {@link #forget} once the removal is
 * causally stable. Until then, the set holds up to one record per replica for each removed element,
 * so without {@code forget} it grows with every distinct element removed. See {@code forget} for
 * its precondition.
 *
 * <p>Immutable and thread-safe. The {@code with} methods return the whole value, and mutators
 * return deltas (see {@link dev.converge.crdt.algebra.Crdt}). Adds, removals, lookups and delta
 * merges cost O(delta · log n). See Bieniusa et al., <em>An Optimized Conflict-free Replicated
 * Set</em> (2012); Almeida, Shoker, Baquero, <em>Delta State Replicated Data Types</em> (2018),
 * section 7; Baquero, Almeida, Shoker, <em>Pure Operation-Based Replicated Data Types</em> (2017)
 * for causal stability.
 *
 * @param <E> the element type, which must be immutable and implement {@code equals} and {@code
 *     hashCode}
 */
public final class RWSet<E> extends RecordedSet<E, Boolean, RWSet<E>> {
  private static final CausalType<RWSet<Object>> TYPE =
      CausalType.of("rwset", DotMap.<Object, DotFun<Boolean>>none(), RWSet::new, RWSet::check);

  private RWSet(Causal<DotMap<E, DotFun<Boolean>>> causal) {
    super(causal);
  }

  /** Returns the empty set, without history. */
  public static <E> RWSet<E> empty() {
    return RWSet.<E>type().empty();
  }

  /** Returns the type descriptor, used to nest sets in a map and to restore one from its state. */
  @SuppressWarnings({"unchecked", "rawtypes"}) // It treats all elements alike.
  public static <E> CausalType<RWSet<E>> type() {
    return (CausalType) TYPE;
  }

  private static void check(DotMap<Object, DotFun<Boolean>> store) {
    Shapes.checkDotFuns(store, Switches::checkSwitches);
  }

  @Override
  RWSet<E> wrap(Causal<DotMap<E, DotFun<Boolean>>> state) {
    return new RWSet<>(state);
  }

  @Override
  boolean isPresent(DotFun<Boolean> writes) {
    return Switches.isOn(writes);
  }

  @Override
  boolean isGoneForGood(DotFun<Boolean> writes, CausalContext stable) {
    return Switches.isOffForGood(writes, stable);
  }

  private RWSet<E> write(ReplicaId replica, E element, boolean add) {
    var whole = whole();
    Dot dot = whole.causal.next(replica);
    return whole.delta(Causal.put(whole.causal, element, DotFun.of(dot, add), dot));
  }

  /**
   * Returns the delta that adds {@code element}, on behalf of {@code replica}; it overrides the
   * removals observed here. O(log n).
   */
  public RWSet<E> add(ReplicaId replica, E element) {
    return write(replica, element, true);
  }

  /** Returns the whole set after {@link #add}. */
  public RWSet<E> with(ReplicaId replica, E element) {
    return merge(add(replica, element));
  }

  /**
   * Returns the delta that removes {@code element}, on behalf of {@code replica}. The removal wins
   * over all adds that have not observed it, even if the element is currently absent. O(log n).
   */
  public RWSet<E> remove(ReplicaId replica, E element) {
    return write(replica, element, false);
  }

  /** Returns the whole set after {@link #remove}. */
  public RWSet<E> without(ReplicaId replica, E element) {
    return merge(remove(replica, element));
  }
}
