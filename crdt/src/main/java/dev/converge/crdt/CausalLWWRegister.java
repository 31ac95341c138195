package dev.converge.crdt;

import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.CausalType;
import dev.converge.crdt.causal.DotFun;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import java.util.Optional;

/**
 * A last-writer-wins register that can be nested in a map. Its value is that of the latest write,
 * ordered by hybrid timestamp and then by replica id.
 *
 * <p>Concurrent writes that lose are retained, hidden, until a later write or a removal observes
 * them. This is required for convergence: if the register kept only the winner, a removal of the
 * winner could not determine which other writes it had observed. As a result, an older write can
 * become visible after a removal that did not observe it. For a standalone register, {@link
 * LWWRegister} is smaller.
 *
 * <pre>{@code
 * ORMap<String, CausalLWWRegister<String>> names = ORMap.empty(CausalLWWRegister.type());
 * HybridTimestamp time = new HybridTimestamp(1_000, 0);
 * names = names.withUpdate("user-1", r -> r.withValue(phone, time, "Ann"));
 * String name = names.get("user-1").flatMap(CausalLWWRegister::value).orElse("?");   // Ann
 * }</pre>
 *
 * <p>Immutable and thread-safe. The {@code with} methods return the whole value, and mutators
 * return deltas. With {@code w} concurrent writes, all operations cost O(w).
 *
 * @param <T> the value type, which must be immutable and implement {@code equals} by value
 */
public final class CausalLWWRegister<T>
    extends CausalValue<CausalLWWRegister<T>, DotFun<Timestamped<T>>> {
  private static final CausalType<CausalLWWRegister<Object>> TYPE =
      CausalType.of(
          "lwwregister", DotFun.<Timestamped<Object>>none(), CausalLWWRegister::new, Writes::check);

  private CausalLWWRegister(Causal<DotFun<Timestamped<T>>> causal) {
    super(causal);
  }

  /** Returns the initial, unwritten register. */
  public static <T> CausalLWWRegister<T> empty() {
    return CausalLWWRegister.<T>type().empty();
  }

  /**
   * Returns the type descriptor, used to nest registers in a map and to restore one from its state.
   */
  @SuppressWarnings({"unchecked", "rawtypes"}) // It treats all values alike.
  public static <T> CausalType<CausalLWWRegister<T>> type() {
    return (CausalType) TYPE;
  }

  @Override
  CausalLWWRegister<T> wrap(Causal<DotFun<Timestamped<T>>> state) {
    return new CausalLWWRegister<>(state);
  }

  /**
   * Returns the delta that writes {@code value}, on behalf of {@code replica}. The write wins only
   * if {@code time} is later than {@link #time}, so have the clock observe that timestamp first.
   */
  public CausalLWWRegister<T> set(ReplicaId replica, HybridTimestamp time, T value) {
    var whole = whole();
    Dot dot = whole.causal.next(replica);
    Timestamped<T> write = new Timestamped<>(time, value);
    return whole.delta(
        Causal.delta(DotFun.of(dot, write), Writes.overwritten(whole.store(), dot, write)));
  }

  /** Returns the whole register after {@link #set}. */
  public CausalLWWRegister<T> withValue(ReplicaId replica, HybridTimestamp time, T value) {
    return merge(set(replica, time, value));
  }

  /** Returns the value of the last write; empty if there is none. */
  public Optional<T> value() {
    var last = Writes.last(store());
    return last == null ? Optional.empty() : Optional.of(last.getValue().value());
  }

  /** Returns the time of the last write; empty if there is none. */
  public Optional<HybridTimestamp> time() {
    var last = Writes.last(store());
    return last == null ? Optional.empty() : Optional.of(last.getValue().time());
  }

  /** Returns the author of the last write; empty if there is none. */
  public Optional<ReplicaId> writer() {
    var last = Writes.last(store());
    return last == null ? Optional.empty() : Optional.of(last.getKey().replica());
  }

  /** Returns the value and its time. */
  @Override
  public String toString() {
    var last = Writes.last(store());
    return last == null ? "(unwritten)" : last.getValue().toString();
  }
}
