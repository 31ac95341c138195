package dev.converge.crdt;

import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.CausalType;
import dev.converge.crdt.causal.DotFun;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * A multi-value register. Concurrent writes are all kept as <em>siblings</em> until a write that
 * has observed them replaces them.
 *
 * <p>Use it when a user or an application rule should resolve conflicts instead of a clock. A write
 * replaces only the siblings that its writer has observed, so writing a new value resolves the
 * conflict.
 *
 * <pre>{@code
 * MVRegister<String> name = MVRegister.empty();
 * MVRegister<String> onPhone = name.withValue(phone, "Ann");
 * MVRegister<String> onLaptop = name.withValue(laptop, "Anne");
 *
 * MVRegister<String> both = onPhone.merge(onLaptop);            // siblings: Anne, Ann
 * both = both.withValue(phone, "Anne");                   // resolved, everywhere
 * }</pre>
 *
 * <p>Immutable and thread-safe. The {@code with} methods return the whole value, and mutators
 * return deltas (see {@link dev.converge.crdt.algebra.Crdt}). With {@code w} siblings, all
 * operations cost O(w), and {@code w} is at most the number of replicas. The register can be nested
 * in an {@link ORMap}. See DeCandia et al., <em>Dynamo</em> (2007), section 4.4; Shapiro et al.,
 * <em>A Comprehensive Study of Convergent and Commutative Replicated Data Types</em> (2011),
 * specification 10; Almeida, Shoker, Baquero, <em>Delta State Replicated Data Types</em> (2018),
 * section 7.
 *
 * @param <T> the value type, which must be immutable and implement {@code equals} by value
 */
public final class MVRegister<T> extends CausalValue<MVRegister<T>, DotFun<T>> {
  private static final CausalType<MVRegister<Object>> TYPE =
      CausalType.of("mvregister", DotFun.none(), MVRegister::new, store -> {});

  private MVRegister(Causal<DotFun<T>> causal) {
    super(causal);
  }

  /** Returns the initial, unwritten register. */
  public static <T> MVRegister<T> empty() {
    return MVRegister.<T>type().empty();
  }

  /**
   * Returns the type descriptor, used to nest registers in a map and to restore one from its state.
   */
  @SuppressWarnings({"unchecked", "rawtypes"}) // It treats all values alike.
  public static <T> CausalType<MVRegister<T>> type() {
    return (CausalType) TYPE;
  }

  @Override
  MVRegister<T> wrap(Causal<DotFun<T>> state) {
    return new MVRegister<>(state);
  }

  /**
   * Returns the delta that replaces all observed siblings with {@code value}, on behalf of {@code
   * replica}.
   */
  public MVRegister<T> set(ReplicaId replica, T value) {
    var whole = whole();
    DotFun<T> write = DotFun.of(whole.causal.next(replica), Objects.requireNonNull(value, "value"));
    return whole.delta(Causal.delta(write, dotsIn(whole.store())));
  }

  /** Returns the whole register after {@link #set}. */
  public MVRegister<T> withValue(ReplicaId replica, T value) {
    return merge(set(replica, value));
  }

  /**
   * Returns the distinct siblings: none if the register is unwritten, one if there is no conflict.
   * Unmodifiable, and ordered by dot, hence the same at all replicas.
   */
  public Set<T> values() {
    TreeMap<Dot, T> byDot = new TreeMap<>();
    for (Map.Entry<Dot, T> e : store()) {
      byDot.put(e.getKey(), e.getValue());
    }
    return Collections.unmodifiableSet(new LinkedHashSet<>(byDot.values()));
  }

  /** Returns whether the register has more than one distinct value. */
  public boolean hasConflict() {
    return values().size() > 1;
  }

  /** Formats the siblings as {@code [Ann, Anne]}. */
  @Override
  public String toString() {
    return values().toString();
  }
}
