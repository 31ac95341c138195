package dev.converge.crdt;

import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.CausalType;
import dev.converge.crdt.causal.DotSet;
import dev.converge.crdt.clock.ReplicaId;

/**
 * A boolean flag in which {@code enable} wins over a concurrent {@code disable}. It is initially
 * disabled.
 *
 * <p>The flag behaves like an {@code ORSet} with one element and keeps no tombstones. In an {@link
 * ORMap}, a disabled flag stores nothing under its key.
 *
 * <pre>{@code
 * EnableWinsFlag flag = EnableWinsFlag.empty();
 * flag = flag.withEnabled(phone);
 * EnableWinsFlag off = flag.withDisabled();
 * EnableWinsFlag again = flag.withEnabled(laptop);
 * boolean on = off.merge(again).isEnabled();              // true
 * }</pre>
 *
 * <p>Immutable and thread-safe. The {@code with} methods return the whole value, and mutators
 * return deltas (see {@link dev.converge.crdt.algebra.Crdt}). With {@code w} concurrent writes, all
 * operations cost O(w). See Almeida, Shoker, Baquero, <em>Delta State Replicated Data Types</em>
 * (2018), section 7.
 */
public final class EnableWinsFlag extends CausalValue<EnableWinsFlag, DotSet> {
  private static final CausalType<EnableWinsFlag> TYPE =
      CausalType.of("ewflag", DotSet.none(), EnableWinsFlag::new, store -> {});

  private EnableWinsFlag(Causal<DotSet> causal) {
    super(causal);
  }

  /** Returns the initial flag, which is disabled. */
  public static EnableWinsFlag empty() {
    return TYPE.empty();
  }

  /** Returns the type descriptor, used to nest flags in a map and to restore one from its state. */
  public static CausalType<EnableWinsFlag> type() {
    return TYPE;
  }

  @Override
  EnableWinsFlag wrap(Causal<DotSet> state) {
    return new EnableWinsFlag(state);
  }

  /** Returns the delta that enables the flag, on behalf of {@code replica}. */
  public EnableWinsFlag enable(ReplicaId replica) {
    var whole = whole();
    return whole.delta(Causal.delta(DotSet.of(whole.causal.next(replica)), dotsIn(whole.store())));
  }

  /** Returns the whole flag after {@link #enable}. */
  public EnableWinsFlag withEnabled(ReplicaId replica) {
    return merge(enable(replica));
  }

  /** Returns the delta that disables the flag by removing all observed enables. */
  public EnableWinsFlag disable() {
    return clear();
  }

  /** Returns the whole flag after {@link #disable}. */
  public EnableWinsFlag withDisabled() {
    return merge(disable());
  }

  /** Returns whether the flag is enabled. */
  public boolean isEnabled() {
    return !store().isEmpty();
  }

  /** Returns {@code enabled} or {@code disabled}. */
  @Override
  public String toString() {
    return isEnabled() ? "enabled" : "disabled";
  }
}
