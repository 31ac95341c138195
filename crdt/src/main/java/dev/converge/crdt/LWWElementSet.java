package dev.converge.crdt;

import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.CausalType;
import dev.converge.crdt.causal.DotFun;
import dev.converge.crdt.causal.DotMap;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;

/**
 * A last-writer-wins set. An element is present if its latest write, ordered by hybrid timestamp
 * and then by replica id, is an add.
 *
 * <p>Use it for non-critical data, such as presence or likes, where the most recent action should
 * win. A replica whose clock runs ahead wins conflicts; if that is unacceptable, use an {@link
 * ORSet} or an {@link RWSet}.
 *
 * <pre>{@code
 * LWWElementSet<String> online = LWWElementSet.empty();
 * online = online.with(phone, new HybridTimestamp(1_000, 0), "ann");
 * LWWElementSet<String> left = online.without(phone, new HybridTimestamp(2_000, 0), "ann");
 * LWWElementSet<String> back = online.with(laptop, new HybridTimestamp(2_001, 0), "ann");
 * boolean in = left.merge(back).contains("ann");          // true
 * }</pre>
 *
 * <p><b>Removal records.</b> The set keeps a timestamped record (tombstone) of each removal,
 * because an older add may still be in flight. The record is deleted by a later add, by {@link
 * #clear}, by the removal of an enclosing {@link ORMap} key, or by {@link #forget} once the removal
 * is causally stable. Until then, the set holds one record for each removed element, or up to one
 * per replica after concurrent removals. See {@code forget} for its precondition. If you use it,
 * writers must also have their clocks observe the timestamps that they merge; otherwise a write
 * that is older than a forgotten removal becomes visible.
 *
 * <p>Immutable and thread-safe. The {@code with} methods return the whole value, and mutators
 * return deltas (see {@link dev.converge.crdt.algebra.Crdt}). Adds, removals, lookups and delta
 * merges cost O(delta · log n). See Shapiro et al., <em>A Comprehensive Study of Convergent and
 * Commutative Replicated Data Types</em> (2011), section 3.3.3; Kulkarni et al. (2014) for hybrid
 * timestamps.
 *
 * @param <E> the element type, which must be immutable and implement {@code equals} and {@code
 *     hashCode}
 */
public final class LWWElementSet<E> extends RecordedSet<E, Timestamped<Boolean>, LWWElementSet<E>> {
  private static final CausalType<LWWElementSet<Object>> TYPE =
      CausalType.of(
          "lwwset",
          DotMap.<Object, DotFun<Timestamped<Boolean>>>none(),
          LWWElementSet::new,
          LWWElementSet::check);

  private LWWElementSet(Causal<DotMap<E, DotFun<Timestamped<Boolean>>>> causal) {
    super(causal);
  }

  /** Returns the empty set, without history. */
  public static <E> LWWElementSet<E> empty() {
    return LWWElementSet.<E>type().empty();
  }

  /** Returns the type descriptor, used to nest sets in a map and to restore one from its state. */
  @SuppressWarnings({"unchecked", "rawtypes"}) // It treats all elements alike.
  public static <E> CausalType<LWWElementSet<E>> type() {
    return (CausalType) TYPE;
  }

  private static void check(DotMap<Object, DotFun<Timestamped<Boolean>>> store) {
    Shapes.checkDotFuns(
        store,
        writes -> {
          Writes.check(writes);
          for (var e : writes) {
            Shapes.require(
                e.getValue() instanceof Timestamped<?> t && t.value() instanceof Boolean,
                () -> "the write " + e + " is not a boolean");
          }
        });
  }

  @Override
  LWWElementSet<E> wrap(Causal<DotMap<E, DotFun<Timestamped<Boolean>>>> state) {
    return new LWWElementSet<>(state);
  }

  @Override
  boolean isPresent(DotFun<Timestamped<Boolean>> writes) {
    var last = Writes.last(writes);
    return last != null && last.getValue().value();
  }

  @Override
  boolean isGoneForGood(DotFun<Timestamped<Boolean>> writes, CausalContext stable) {
    var last = Writes.last(writes);
    return last != null && !last.getValue().value() && stable.contains(last.getKey());
  }

  private LWWElementSet<E> write(ReplicaId replica, HybridTimestamp time, E element, boolean add) {
    var whole = whole();
    Dot dot = whole.causal.next(replica);
    Timestamped<Boolean> write = new Timestamped<>(time, add);
    return whole.delta(
        Causal.put(
            whole.causal,
            element,
            DotFun.of(dot, write),
            dot,
            Writes.overwritten(whole.store().get(element), dot, write)));
  }

  /**
   * Returns the delta that adds {@code element} at {@code time}, on behalf of {@code replica}. The
   * add wins only if {@code time} is later than the element's previous writes, so have the clock
   * observe their timestamps first. O(log n).
   */
  public LWWElementSet<E> add(ReplicaId replica, HybridTimestamp time, E element) {
    return write(replica, time, element, true);
  }

  /** Returns the whole set after {@link #add}. */
  public LWWElementSet<E> with(ReplicaId replica, HybridTimestamp time, E element) {
    return merge(add(replica, time, element));
  }

  /**
   * Returns the delta that removes {@code element} at {@code time}, on behalf of {@code replica}.
   * The removal wins over all older adds, even if the element is currently absent. O(log n).
   */
  public LWWElementSet<E> remove(ReplicaId replica, HybridTimestamp time, E element) {
    return write(replica, time, element, false);
  }

  /** Returns the whole set after {@link #remove}. */
  public LWWElementSet<E> without(ReplicaId replica, HybridTimestamp time, E element) {
    return merge(remove(replica, time, element));
  }
}
