package dev.converge.crdt;

import dev.converge.crdt.algebra.Crdt;
import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.clock.Dot;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The mutators and merges that have produced each value during a function. Owned by one thread. */
final class Lineage {
  /**
   * The origin of a value: a mutator if it has only a receiver, a merge if it also has an argument,
   * and otherwise unknown.
   */
  private static final class Step {
    final int number;
    final Object value;
    final @Nullable Step receiver;
    final @Nullable Step argument;
    boolean isDelta;

    /** The value with all changes that have led to it; null until that is needed. */
    @Nullable Object whole;

    /** Whether the value descends from one that was passed to a function. */
    boolean isDerived;

    Step(int number, Object value, @Nullable Step receiver, @Nullable Step argument) {
      this.number = number;
      this.value = value;
      this.receiver = receiver;
      this.argument = argument;
      this.whole = receiver == null ? value : null;
    }
  }

  private final IdentityHashMap<Object, Step> steps = new IdentityHashMap<>(4);
  private int count;

  /** The last delta of a causal type of this package on which a mutator was called. */
  @Nullable Object lastChained;

  void mutated(Object value, Object delta) {
    Step receiver = stepOf(value);
    Step step = add(delta, receiver, null);
    step.isDelta = true;
    step.isDerived = receiver.isDerived;
  }

  void merged(Object one, Object other, Object result) {
    Step a = stepOf(one);
    Step b = stepOf(other);
    // The result may be an operand. It still gets a new step, so that an ignored write is noticed.
    Step step = add(result, a, b);
    step.isDerived = a.isDerived || b.isDerived;
    step.isDelta =
        a.isDerived == b.isDerived ? a.isDelta && b.isDelta : (a.isDerived ? a : b).isDelta;
    if (a.whole == one && (b.whole == other || (b.receiver == a && b.argument == null))) {
      step.whole = result;
    }
  }

  /** See {@link Deltas#whole}. */
  @SuppressWarnings("unchecked") // Mutators and merges keep the type.
  <V extends Crdt<V>> V whole(V value) {
    Step last = stepOf(value);
    if (last.isDelta && value instanceof CausalValue) {
      lastChained = value;
    }
    if (last.whole != null) {
      return (V) last.whole;
    }
    ArrayDeque<V> parts = new ArrayDeque<>();
    TreeMap<Integer, Step> open = new TreeMap<>();
    open.put(last.number, last);
    while (!open.isEmpty()) {
      Step step = open.pollLastEntry().getValue();
      if (step.whole != null) {
        parts.addFirst((V) step.whole);
        continue;
      }
      Step receiver = Objects.requireNonNull(step.receiver);
      open.put(receiver.number, receiver);
      if (step.argument == null) {
        parts.addFirst((V) step.value);
      } else {
        open.put(step.argument.number, step.argument);
      }
    }
    V whole = parts.removeFirst();
    for (V part : parts) {
      whole = whole.merge(part);
      stepOf(whole).whole = whole;
    }
    last.whole = whole;
    return whole;
  }

  private Step stepOf(Object value) {
    Step known = steps.get(value);
    return known != null ? known : add(value, null, null);
  }

  private Step add(Object value, @Nullable Step receiver, @Nullable Step argument) {
    Step step = new Step(count++, value, receiver, argument);
    steps.put(value, step);
    return step;
  }

  /** See {@link Deltas#of}. */
  @SuppressWarnings("unchecked") // Mutators and merges keep the type.
  <V extends Crdt<V>> V deltaOf(V value, UnaryOperator<V> change) {
    Step start = stepOf(value);
    start.isDerived = true;
    V result =
        Objects.requireNonNull(
            change.apply(value), "an update must return the new value or a delta, not null");
    Step last = stepOf(result);
    if (last.receiver == start && last.argument == null) {
      return result;
    }
    ArrayDeque<V> deltas = new ArrayDeque<>();
    Set<Dot> written = new HashSet<>();
    TreeMap<Integer, Step> open = new TreeMap<>();
    open.put(last.number, last);
    // Latest first, so that each step is visited once, and a long chain needs no stack.
    while (!open.isEmpty()) {
      Step step = open.pollLastEntry().getValue();
      Step receiver = step.receiver;
      if (step == start || receiver == null) {
        continue;
      }
      open.put(receiver.number, receiver);
      if (step.argument == null) {
        // An addition to a GSet does not depend on the rest of the set.
        if (receiver.isDelta && !(step.value instanceof GSet)) {
          throw chained(value);
        }
        requireNewDots(value, receiver.value, step.value, written);
        deltas.addFirst((V) step.value);
      } else {
        open.put(step.argument.number, step.argument);
        if (isForeign(receiver, value) || isForeign(step.argument, value)) {
          deltas.addFirst((V) step.value);
        }
      }
    }
    return deltas.stream().reduce(Crdt::merge).orElse(result);
  }

  /** Returns whether a step brings in changes that were not recorded. */
  private static boolean isForeign(Step step, Object start) {
    if (step.receiver != null || step.value == start) {
      return false;
    }
    // A map wraps the same state anew for each lookup.
    return !(start instanceof CausalCrdt
        && causal(step.value).store() == causal(start).store()
        && causal(step.value).context() == causal(start).context());
  }

  private static void requireNewDots(
      Object start, Object receiver, Object delta, Set<Dot> written) {
    if (!(start instanceof CausalCrdt)) {
      return;
    }
    causal(delta)
        .store()
        .forEachDot(dot -> {
          if (!causal(receiver).context().contains(dot)
              && (causal(start).context().contains(dot) || !written.add(dot))) {
            throw new IllegalStateException(
                "a write to the "
                    + start.getClass().getSimpleName()
                    + " would be lost, because its dot "
                    + dot
                    + " is already used; call the first operation on the value that the"
                    + " function receives, and each further one on the previous result");
          }
        });
  }

  private static Causal<?> causal(Object value) {
    return ((CausalCrdt<?>) value).causal();
  }

  static IllegalStateException chained(Object value) {
    return new IllegalStateException(
        "mutators of "
            + value.getClass().getSimpleName()
            + " cannot be chained, because each returns only a delta; use the operations whose"
            + " names start with 'with', which return the whole value");
  }
}
