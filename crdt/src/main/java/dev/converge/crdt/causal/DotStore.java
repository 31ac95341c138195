package dev.converge.crdt.causal;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/**
 * The live dots of a causal value: a {@link DotSet}, a {@link DotFun} with a value for each dot, or
 * a {@link DotMap} of stores by key.
 *
 * <p>The causal join of stores {@code s} and {@code t} with contexts {@code c} and {@code d} keeps
 * the dots that are in both stores, the dots of {@code s} that are not in {@code d}, and the dots
 * of {@code t} that are not in {@code c} (Almeida, Shoker, Baquero 2018, section 7).
 *
 * <p>Immutable and thread-safe. The <em>shape</em> of a store is its class and, for a map, the
 * shape of its values. Only stores of the same shape can be joined.
 *
 * <pre>{@code
 * DotStore store = carts.causal().store();
 * List<Dot> alive = new ArrayList<>();
 * store.forEachDot(alive::add);
 * }</pre>
 */
public abstract sealed class DotStore permits DotSet, DotFun, DotMap {
  DotStore() {}

  /** Returns the number of dots. O(1). */
  public abstract int size();

  /** Returns whether there are no dots. */
  public final boolean isEmpty() {
    return size() == 0;
  }

  /** Returns whether {@code dot} is live. O(log n). */
  public abstract boolean contains(Dot dot);

  /** Calls {@code action} for each dot, in unspecified order. O(n). */
  public abstract void forEachDot(Consumer<? super Dot> action);

  /** A callback that receives a dot as its replica and sequence number. */
  @FunctionalInterface
  public interface DotParts {
    /** Receives the dot {@code (replica, sequence)}. */
    void accept(ReplicaId replica, long sequence);
  }

  /**
   * Calls {@code action} for each dot, in unspecified order, without allocating a {@link Dot} for a
   * single-dot store. O(n).
   */
  public void forEachDotParts(DotParts action) {
    forEachDot(dot -> action.accept(dot.replica(), dot.sequence()));
  }

  /** Adds the dots to {@code index}. */
  void addTo(OneDotEach<?> index) {
    forEachDot(dot -> index.add(dot.replica(), dot.sequence()));
  }

  /**
   * Checks cheaply whether {@code vector} has seen all dots, which spares most callers an
   * iteration. Returns false if it has not, or if there is no cheap way to tell.
   */
  boolean isSurelyWithin(VersionVector vector) {
    return false;
  }

  /** Returns the empty store of this shape. */
  public abstract DotStore empty();

  /** Returns the class that identifies stores of this shape. */
  abstract Class<?> shape();

  /** Computes the causal join restricted to one dot. */
  abstract DotStore apply(CausalContext context, DotStore delta, Dot dot);

  /**
   * Returns the causal join restricted to {@code dots}, which have all been seen by {@code delta}'s
   * side; every dot that matters must be among them, others do no harm. O(dots · log n).
   *
   * @param context what this side has seen
   * @throws DotConflictException if one of {@code dots} has different contents on both sides
   */
  abstract DotStore apply(CausalContext context, DotStore delta, Collection<Dot> dots);

  /**
   * Calls the actions for the dots that only one side has, skipping parts that both share. Of a dot
   * that both have, a map compares the keys by their hash codes only.
   *
   * @throws DotConflictException if a dot is met that has different contents on both sides
   */
  abstract void forEachDifference(
      DotStore other, Consumer<? super Dot> onlyMine, Consumer<? super Dot> onlyTheirs);

  /**
   * Joins two stores of one shape in O(delta · log n), by iterating over the dots of one context if
   * they are few, else over the dots in which the stores differ. Returns {@code mine} itself if it
   * is unchanged.
   */
  static <S extends DotStore> S join(
      S mine, CausalContext seenByMe, S theirs, CausalContext seenByThem) {
    if (mine == theirs) {
      return mine;
    }
    requireSameShape(mine, theirs);
    Dot one = seenByThem.only();
    if (one != null) {
      return apply(mine, seenByMe, theirs, one);
    }
    if (isFew(seenByThem, mine)) {
      return apply(mine, seenByMe, theirs, relevant(theirs, seenByThem, seenByMe));
    }
    Dot own = seenByMe.only();
    if (own != null) {
      return apply(theirs, seenByThem, mine, own);
    }
    if (isFew(seenByMe, theirs)) {
      return apply(theirs, seenByThem, mine, relevant(mine, seenByMe, seenByThem));
    }
    List<Dot> changeMine = new ArrayList<>();
    List<Dot> changeTheirs = new ArrayList<>();
    mine.forEachDifference(
        theirs,
        dot -> (seenByThem.contains(dot) ? changeMine : changeTheirs).add(dot),
        dot -> (seenByMe.contains(dot) ? changeTheirs : changeMine).add(dot));
    return changeMine.size() <= changeTheirs.size()
        ? apply(mine, seenByMe, theirs, changeMine)
        : apply(theirs, seenByThem, mine, changeTheirs);
  }

  /** Returns whether iterating over the seen dots is cheaper than comparing the stores. */
  private static boolean isFew(CausalContext seen, DotStore store) {
    long dots = seen.size();
    return dots <= 16 || dots <= store.size() / 4;
  }

  @SuppressWarnings("unchecked") // apply keeps the shape.
  private static <S extends DotStore> S apply(
      S store, CausalContext seen, S delta, List<Dot> dots) {
    return switch (dots.size()) {
      case 0 -> store;
      case 1 -> apply(store, seen, delta, dots.get(0));
      default -> (S) store.apply(seen, delta, dots);
    };
  }

  @SuppressWarnings("unchecked") // apply keeps the shape.
  private static <S extends DotStore> S apply(S store, CausalContext seen, S delta, Dot dot) {
    return (S) store.apply(seen, delta, dot);
  }

  /**
   * Returns the dots of a delta that matter to a replica with context {@code base}: new live dots,
   * and dots that both have seen. Dots already dead on arrival are omitted, such as all but the
   * last of many writes to one counter.
   */
  private static List<Dot> relevant(DotStore delta, CausalContext seen, CausalContext base) {
    List<Dot> dots = new ArrayList<>(4);
    delta.forEachDot(dot -> {
      if (!base.contains(dot)) {
        dots.add(dot);
      }
    });
    seen.forEachCommon(base, dots::add);
    return dots;
  }

  static void requireSameShape(DotStore mine, DotStore theirs) {
    if (mine.shape() != theirs.shape()) {
      throw new IllegalArgumentException(
          "a "
              + mine.shape().getSimpleName()
              + " cannot be joined with a "
              + theirs.shape().getSimpleName()
              + ": the values are of different types");
    }
  }
}
