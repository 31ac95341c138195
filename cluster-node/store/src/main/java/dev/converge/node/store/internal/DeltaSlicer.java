package dev.converge.node.store.internal;

import dev.converge.crdt.ORMap;
import dev.converge.crdt.Variant;
import dev.converge.crdt.causal.DotFun;
import dev.converge.crdt.causal.DotMap;
import dev.converge.crdt.causal.DotSet;
import dev.converge.crdt.causal.DotStore;
import dev.converge.crdt.clock.Dot;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.node.store.internal.bucket.DotRuns;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Extracts the dots that a peer or the database lacks from a bucket, as deltas that fit into a
 * message or a row. A key's data stays in one piece if it fits; a larger value is split. Not
 * thread-safe.
 *
 * @param <E> the exception that the receiver of the pieces may throw
 */
final class DeltaSlicer<E extends Exception> {
  /** A consumer that may throw a checked exception. */
  public interface Sink<T, E extends Exception> {
    void take(T part) throws E;
  }

  private final int pieceBytes;
  private final Sink<ORMap<String, Variant>, E> pieces;
  private Map<String, DotStore> open = new HashMap<>();
  private long openBytes;
  private long leftBytes;

  private DeltaSlicer(int pieceBytes, long mostBytes, Sink<ORMap<String, Variant>, E> pieces) {
    this.pieceBytes = pieceBytes;
    this.leftBytes = mostBytes;
    this.pieces = pieces;
  }

  /**
   * Returns deltas for the dots of {@code wanted}, or for as many as fit into {@code mostBytes}.
   * Dots that are no longer live appear only in a piece's causal context.
   */
  public static List<ORMap<String, Variant>> of(
      ORMap<String, Variant> state, DotRuns wanted, int pieceBytes, long mostBytes) {
    List<ORMap<String, Variant>> pieces = new ArrayList<>();
    new DeltaSlicer<RuntimeException>(pieceBytes, mostBytes, pieces::add).cut(state, wanted);
    return pieces;
  }

  /** Slices all of {@code wanted}, passing each piece to {@code sink} before building the next. */
  public static <E extends Exception> void each(
      ORMap<String, Variant> state,
      DotRuns wanted,
      int pieceBytes,
      Sink<ORMap<String, Variant>, E> sink)
      throws E {
    new DeltaSlicer<>(pieceBytes, Long.MAX_VALUE, sink).cut(state, wanted);
  }

  private void cut(ORMap<String, Variant> state, DotRuns wanted) throws E {
    DotMap<String, DotStore> store = Buckets.store(state);
    long found = 0;
    for (String key : keys(store, wanted)) {
      DotStore entry = store.get(key);
      DotStore part = entry == null ? null : restrict(entry, wanted);
      if (part != null) {
        found += part.size();
        add(key, part);
      }
      if (leftBytes <= 0) {
        break;
      }
    }
    close();
    if (leftBytes > 0 && found < wanted.size()) {
      addDead(store, wanted);
    }
  }

  private static Iterable<String> keys(DotMap<String, DotStore> store, DotRuns wanted) {
    if (wanted.size() > 64 && wanted.size() > store.size() / 16) {
      List<String> all = new ArrayList<>(store.keyCount());
      store.forEach((key, _) -> all.add(key));
      return all;
    }
    Set<String> few = new LinkedHashSet<>();
    wanted.forEachRun((replica, first, last) -> {
      for (long s = first; s <= last; s++) {
        String key = store.keyOf(new Dot(replica, s));
        if (key != null) {
          few.add(key);
        }
      }
    });
    return few;
  }

  private void addDead(DotMap<String, DotStore> store, DotRuns wanted) throws E {
    DotRuns alive = DotRuns.of(store);
    List<Dot> dead = new ArrayList<>();
    wanted.forEachRun((replica, first, last) -> {
      for (long s = first; s <= last; s++) {
        if (!alive.contains(replica, s)) {
          dead.add(new Dot(replica, s));
        }
      }
    });
    pieces.take(Buckets.removal(dead));
  }

  private void add(String key, DotStore part) throws E {
    long bytes = SizeGuard.ofKey(key) + SizeGuard.estimate(part);
    if (bytes <= pieceBytes) {
      put(key, part, bytes);
    } else {
      split(
          part,
          each -> {
            if (leftBytes > 0) {
              put(key, each, SizeGuard.ofKey(key) + SizeGuard.estimate(each));
            }
          });
    }
  }

  private void put(String key, DotStore part, long bytes) throws E {
    if ((openBytes > 0 && openBytes + bytes > pieceBytes) || open.containsKey(key)) {
      close();
    }
    open.put(key, part);
    openBytes += bytes;
    leftBytes -= bytes;
  }

  private void close() throws E {
    if (!open.isEmpty()) {
      pieces.take(Buckets.delta(DotMap.of(open), List.of()));
      open = new HashMap<>();
      openBytes = 0;
    }
  }

  /** Splits a store into parts that are small enough, where possible. */
  private void split(DotStore large, Sink<DotStore, E> parts) throws E {
    if (large instanceof DotMap<?, ?> map) {
      Map<Object, DotStore> part = new HashMap<>();
      long bytes = 0;
      for (Map.Entry<?, ? extends DotStore> e : map) {
        long own = SizeGuard.ofKey(e.getKey()) + SizeGuard.estimate(e.getValue());
        if (own > pieceBytes) {
          split(e.getValue(), inner -> parts.take(DotMap.of((Object) e.getKey(), inner)));
          continue;
        }
        if (bytes + own > pieceBytes) {
          parts.take(DotMap.of(part));
          part = new HashMap<>();
          bytes = 0;
        }
        part.put(e.getKey(), e.getValue());
        bytes += own;
      }
      if (!part.isEmpty()) {
        parts.take(DotMap.of(part));
      }
    } else if (large instanceof DotFun<?> fun) {
      for (Map.Entry<Dot, ?> e : fun) {
        parts.take(DotFun.of(e.getKey(), e.getValue()));
      }
    } else {
      List<Dot> dots = new ArrayList<>();
      large.forEachDot(dots::add);
      for (Dot dot : dots) {
        parts.take(DotSet.of(dot));
      }
    }
  }

  /**
   * Returns the wanted part of {@code store}: null if nothing is wanted, the same instance if all
   * is.
   */
  static @Nullable DotStore restrict(DotStore store, DotRuns wanted) {
    int[] found = {0};
    store.forEachDotParts(
        (replica, sequence) -> found[0] += wanted.contains(replica, sequence) ? 1 : 0);
    return found[0] == 0 ? null : found[0] == store.size() ? store : some(store, wanted);
  }

  private static DotStore some(DotStore store, DotRuns wanted) {
    if (store instanceof DotMap<?, ?> map) {
      Map<Object, DotStore> kept = new HashMap<>();
      map.forEach((key, value) -> {
        DotStore part = restrict(value, wanted);
        if (part != null) {
          kept.put(key, part);
        }
      });
      return DotMap.of(kept);
    }
    List<Dot> kept = new ArrayList<>(1);
    store.forEachDot(dot -> {
      if (wanted.contains(dot.replica(), dot.sequence())) {
        kept.add(dot);
      }
    });
    return store instanceof DotFun<?> fun ? only(fun, kept) : DotSet.of(kept);
  }

  private static <V> DotStore only(DotFun<V> fun, List<Dot> kept) {
    Map<Dot, V> values = new HashMap<>();
    for (Dot dot : kept) {
      V value = fun.get(dot);
      if (value != null) {
        values.put(dot, value);
      }
    }
    return DotFun.of(values);
  }
}
