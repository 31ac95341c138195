package dev.converge.crdt;

import static dev.converge.crdt.internal.Backports.listOf;

import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.causal.CausalType;
import dev.converge.crdt.causal.DotFun;
import dev.converge.crdt.causal.DotMap;
import dev.converge.crdt.causal.DotStore;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * A value whose CRDT type is chosen by its first writer. It lets a map hold values of different
 * types.
 *
 * <p>If two replicas concurrently choose different types, both values are kept. All replicas expose
 * the one with the smallest creation dot, and the others are shadowed until they are removed. Each
 * chosen type is recorded by a marker (a dot) next to its value, so a set whose elements have all
 * been removed remains an empty set instead of disappearing.
 *
 * <pre>{@code
 * ORMap<String, Variant> data = ORMap.empty(Variant.type());
 * data = data.withUpdate("hits",
 *     v -> v.withUpdate(replica, CausalPNCounter.type(), c -> c.withIncrement(replica, 5)));
 * }</pre>
 *
 * <p>Immutable and thread-safe. The {@code with} methods return the whole value, and mutators
 * return deltas. With {@code t} types and {@code m} markers (one per type, or more after concurrent
 * creation), the variant's own operations cost O(t + m).
 */
public final class Variant extends CausalValue<Variant, DotMap<String, DotStore>> {
  /** The key under which the type markers are stored. It is reserved and cannot be a type name. */
  public static final String MARKS = "@created";

  private static final CausalType<Variant> TYPE =
      CausalType.of("variant", DotMap.<String, DotStore>none(), Variant::new, Variant::check);

  private Variant(Causal<DotMap<String, DotStore>> causal) {
    super(causal);
  }

  /** Returns the initial, unwritten variant. */
  public static Variant empty() {
    return TYPE.empty();
  }

  /**
   * Returns the type descriptor, used to nest variants in a map and to restore one from its state.
   * It validates only the markers; validate each value with {@link CausalType#check} of its type.
   */
  public static CausalType<Variant> type() {
    return TYPE;
  }

  private static void check(DotMap<String, DotStore> store) {
    for (Map.Entry<?, DotStore> e : store) {
      Shapes.require(
          e.getKey() instanceof String, () -> "the type name is not a string: " + e.getKey());
    }
    DotStore marks = store.get(MARKS);
    Shapes.require(
        marks == null || marks instanceof DotFun<?>,
        () -> "the type markers of a variant are not a DotFun");
    if (marks instanceof DotFun<?> fun) {
      for (Map.Entry<Dot, ?> e : fun) {
        Shapes.require(
            e.getValue() instanceof String, () -> "the type marker " + e + " is not a type name");
      }
    }
  }

  @Override
  Variant wrap(Causal<DotMap<String, DotStore>> state) {
    return new Variant(state);
  }

  private DotFun<String> marks() {
    return Causal.at(causal, MARKS, DotFun.<String>none()).store();
  }

  private boolean isMarked(String name) {
    for (Map.Entry<Dot, String> e : marks()) {
      if (e.getValue().equals(name)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the delta that changes the value of {@code type} and, if necessary, marks the type as
   * chosen.
   *
   * @param mutation receives the current or empty value and returns a delta
   */
  public <V extends CausalCrdt<V>> Variant update(
      ReplicaId replica, CausalType<V> type, UnaryOperator<V> mutation) {
    var whole = whole();
    if (whole.isMarked(type.name())) {
      // Without a mark to merge, the delta keeps what it comes to.
      V change = Deltas.nested(type.at(whole.causal, type.name()), mutation);
      return whole.delta(Causal.nested(whole.causal, type.name(), change.causal()));
    }
    Variant mark = whole.mark(replica, type);
    Variant marked = whole.merge(mark);
    V delta = Deltas.nested(type.at(marked.causal, type.name()), mutation);
    return mark.merge(marked.delta(Causal.nested(marked.causal, type.name(), delta.causal())));
  }

  /**
   * Returns the whole variant after {@link #update}.
   *
   * @param change receives the current or empty value, and returns the new one; see {@link
   *     Deltas#of}
   */
  public <V extends CausalCrdt<V>> Variant withUpdate(
      ReplicaId replica, CausalType<V> type, UnaryOperator<V> change) {
    return merge(update(replica, type, value -> Deltas.of(value, change)));
  }

  /**
   * Returns the delta that marks {@code type} as chosen, which creates an empty value of that type.
   */
  public Variant mark(ReplicaId replica, CausalType<?> type) {
    var whole = whole();
    Shapes.require(!type.name().equals(MARKS), () -> "the type name " + MARKS + " is reserved");
    DotStore mark = DotFun.of(whole.causal.next(replica), type.name());
    return whole.delta(Causal.delta(DotMap.of(MARKS, mark), List.of()));
  }

  /** Returns the whole variant after {@link #mark}. */
  public Variant withMark(ReplicaId replica, CausalType<?> type) {
    return merge(mark(replica, type));
  }

  /** Returns the delta that removes the observed value and markers of {@code type}. */
  public Variant remove(CausalType<?> type) {
    var whole = whole();
    List<Dot> dots = new ArrayList<>();
    whole
        .marks()
        .forEach((dot, name) -> {
          if (name.equals(type.name())) {
            dots.add(dot);
          }
        });
    DotStore value = whole.store().get(type.name());
    if (value != null) {
      value.forEachDot(dots::add);
    }
    return whole.delta(Causal.delta(DotMap.none(), dots));
  }

  /** Returns the whole variant after {@link #remove}. */
  public Variant without(CausalType<?> type) {
    return merge(remove(type));
  }

  /**
   * Returns the value of {@code type}, even if shadowed; empty if that type has not been chosen.
   */
  public <V extends CausalCrdt<V>> Optional<V> get(CausalType<V> type) {
    return isMarked(type.name()) || store().containsKey(type.name())
        ? Optional.of(type.at(causal, type.name()))
        : Optional.empty();
  }

  /**
   * Returns whether {@code type} is the only type and has exactly one marker. O(1), unlike {@link
   * #types}.
   */
  public boolean isOnly(CausalType<?> type) {
    DotStore marks = store().get(MARKS);
    return marks != null
        && marks.size() == 1
        && isMarked(type.name())
        && store().keyCount() == (store().containsKey(type.name()) ? 2 : 1);
  }

  /**
   * Returns the name of the visible type, which is the same on all replicas; empty if unwritten.
   */
  public Optional<String> shown() {
    return types().stream().findFirst();
  }

  /** Returns the names of the chosen types: first the visible one, then the shadowed ones. */
  public List<String> types() {
    TreeMap<String, Dot> creation = new TreeMap<>();
    marks().forEach((dot, name) -> creation.merge(name, dot, Variant::smaller));
    for (Map.Entry<String, DotStore> e : store()) {
      // Without a mark (a removal took it, and missed a concurrent write) the value speaks.
      if (!e.getKey().equals(MARKS) && !creation.containsKey(e.getKey())) {
        e.getValue().forEachDot(dot -> creation.merge(e.getKey(), dot, Variant::smaller));
      }
    }
    if (creation.size() == 1) {
      return List.of(creation.firstKey());
    }
    return listOf(
        creation.entrySet().stream()
            .sorted(Map.Entry.comparingByValue(Comparator.naturalOrder()))
            .map(Map.Entry::getKey));
  }

  private static Dot smaller(Dot a, Dot b) {
    return a.compareTo(b) <= 0 ? a : b;
  }

  /** Formats each type as {@code type=store}, starting with the visible one. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    for (String name : types()) {
      DotStore value = store().get(name);
      text.append(text.length() == 0 ? "" : ", shadowed ").append(name).append('=');
      text.append(value == null ? "(empty)" : value);
    }
    return text.length() == 0 ? "(unwritten)" : text.toString();
  }
}
