package dev.converge.engine.testkit;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a recorded history of operations on one object is linearizable: whether each
 * operation can be given an instant between its call and its response, so that a sequential model
 * gives all recorded results. An operation whose outcome is unknown may take effect at any instant
 * after its call, or never.
 *
 * <p>This is the search of Wing and Gong, <em>Testing and Verifying Concurrent Objects</em> (1993),
 * with the memoization of Lowe, <em>Testing for Linearizability</em> (2017). Its cost can be
 * exponential in the number of operations that overlap, and an unknown one overlaps all later ones.
 * Check each entity by itself, and resolve timeouts by retrying with the same request id.
 */
public final class Linearizability {
  /** The most states that a search visits, which bounds its heap. */
  private static final int MAX_VISITED = 2_000_000;

  private Linearizability() {}

  /**
   * A recorded operation. All times of a history must come from one monotonic clock.
   *
   * @param output null if the outcome is unknown
   * @param returned the time of the response; ignored if the outcome is unknown
   * @param <I> the type of inputs
   * @param <O> the type of outputs, which are compared with {@code equals}
   */
  public record Operation<I, O>(I input, @Nullable O output, long called, long returned) {
    /**
     * Checks the times.
     *
     * @throws IllegalArgumentException if the response precedes the call
     */
    public Operation {
      if (output != null && returned < called) {
        throw new IllegalArgumentException(
            "the operation "
                + input
                + " returned at "
                + returned
                + ", before its call at "
                + called);
      }
    }
  }

  /**
   * The result of an input in the sequential model.
   *
   * @param isReadOnly whether the input changes no state in which it has this output, as for a read
   *     or a refusal. The search then need not try such operations in different orders
   * @param <S> the type of states, which must be immutable and implement {@code equals}
   * @param <O> the type of outputs
   */
  public record Step<S, O>(S state, O output, boolean isReadOnly) {
    /** Creates the result of an input that may change the state. */
    public Step(S state, O output) {
      this(state, output, false);
    }
  }

  /** A state of the search: the model's state after some of the operations. */
  private record Point<S>(S state, BitSet done) {}

  /**
   * Checks a history against a deterministic model.
   *
   * @throws AssertionError if it is not linearizable; the message shows how far an order was found
   * @throws IllegalStateException if too many operations overlap to decide that
   */
  public static <S, I, O> void check(
      S initial, BiFunction<S, I, Step<S, O>> model, Collection<Operation<I, O>> history) {
    // The known operations come first, so that the search tries them first.
    List<Operation<I, O>> all = new ArrayList<>(history);
    all.sort(
        Comparator.comparing((Operation<I, O> it) -> it.output() == null)
            .thenComparingLong(Operation::called));
    int known = (int) all.stream().filter(it -> it.output() != null).count();
    Point<S> furthest = new Point<>(initial, new BitSet());
    Set<Point<S>> visited = new HashSet<>();
    Deque<Iterator<Point<S>>> path = new ArrayDeque<>();
    path.push(List.of(furthest).iterator());
    while (!path.isEmpty()) {
      if (!path.element().hasNext()) {
        path.pop();
        continue;
      }
      Point<S> point = path.element().next();
      if (point.done().nextClearBit(0) >= known) {
        return;
      }
      if (visited.add(point)) {
        if (visited.size() > MAX_VISITED) {
          throw new IllegalStateException(
              "the history has too many overlapping or unknown operations to be checked; use"
                  + " more entities or fewer clients");
        }
        if (point.done().get(0, known).cardinality()
            > furthest.done().get(0, known).cardinality()) {
          furthest = point;
        }
        path.push(successors(point, model, all, known).iterator());
      }
    }
    List<Operation<I, O>> stuck = new ArrayList<>();
    candidates(furthest.done(), all, known).forEach(index -> stuck.add(all.get(index)));
    throw new AssertionError(
        "the history is not linearizable: the longest order explains "
            + (furthest.done().get(0, known).cardinality() + " of " + known + " responses")
            + (" and leads to " + furthest.state() + ", from which one of these must follow: ")
            + stuck);
  }

  private static <S, I, O> List<Point<S>> successors(
      Point<S> point, BiFunction<S, I, Step<S, O>> model, List<Operation<I, O>> all, int known) {
    List<Point<S>> next = new ArrayList<>();
    for (int index : candidates(point.done(), all, known)) {
      O output = all.get(index).output();
      Step<S, O> step = model.apply(point.state(), all.get(index).input());
      // An unknown operation without an effect is the same as one that never ran.
      if (output == null ? !step.state().equals(point.state()) : output.equals(step.output())) {
        BitSet done = (BitSet) point.done().clone();
        done.set(index);
        if (step.isReadOnly()) {
          return List.of(new Point<>(step.state(), done));
        }
        next.add(new Point<>(step.state(), done));
      }
    }
    return next;
  }

  /** Returns the remaining operations that were called before the first remaining response. */
  private static <I, O> List<Integer> candidates(
      BitSet done, List<Operation<I, O>> all, int known) {
    List<Integer> found = new ArrayList<>();
    long deadline = Long.MAX_VALUE;
    for (int i = done.nextClearBit(0);
        i < known && all.get(i).called() <= deadline;
        i = done.nextClearBit(i + 1)) {
      found.add(i);
      deadline = Math.min(deadline, all.get(i).returned());
    }
    for (int i = done.nextClearBit(known);
        i < all.size() && all.get(i).called() <= deadline;
        i = done.nextClearBit(i + 1)) {
      found.add(i);
    }
    return found;
  }
}
