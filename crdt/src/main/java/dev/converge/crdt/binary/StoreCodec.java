package dev.converge.crdt.binary;

import dev.converge.crdt.causal.DotFun;
import dev.converge.crdt.causal.DotMap;
import dev.converge.crdt.causal.DotSet;
import dev.converge.crdt.causal.DotStore;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import java.util.Arrays;
import java.util.List;

/**
 * A binary codec for a dot store, the building block of codecs for causal types. For example,
 * {@code map(string(), dots())} encodes the store of an observed-remove set of strings.
 *
 * <p>Immutable and thread-safe.
 *
 * @param <S> the shape of the store
 */
public abstract class StoreCodec<S extends DotStore> {
  StoreCodec() {}

  /** Returns the codec for dots without values. */
  public static StoreCodec<DotSet> dots() {
    return DotSetCodec.INSTANCE;
  }

  /** Returns the codec for dots, each with a value. */
  public static <V> StoreCodec<DotFun<V>> values(ElementCodec<V> value) {
    return new DotFunCodec<>(value);
  }

  /** Returns the codec for a map from keys to stores. */
  public static <K, S extends DotStore> StoreCodec<DotMap<K, S>> map(
      ElementCodec<K> key, StoreCodec<? extends S> store) {
    return new DotMapCodec<>(key, store);
  }

  /**
   * Returns a self-describing codec for stores of any shape, whose keys and values must be of types
   * that {@code any} supports. Use it to relay data without knowing its CRDT type.
   */
  public static StoreCodec<DotStore> selfDescribing(AnyCodec any) {
    return new SelfDescribingCodec(any);
  }

  /** Returns the shape's name in the format. */
  abstract String name();

  /**
   * Writes stores side by side, none of them empty. They are columns: all of one kind stand
   * together, as that is what makes them small.
   */
  abstract void writeAll(BinaryWriter out, Replicas replicas, List<? extends S> stores);

  /**
   * Reads what {@link #writeAll} wrote.
   *
   * @param sizes how many stores each group has: within one, the first dots are in order; the
   *     caller has seen a byte or more of each store
   * @param count how many stores all groups have
   */
  abstract List<S> readAll(BinaryReader in, Seen seen, int[] sizes, int count);

  /** Reads {@code count} stores, each in a group of its own, so that no order is required. */
  final List<S> readApart(BinaryReader in, Seen seen, int count) {
    int[] sizes = new int[count];
    Arrays.fill(sizes, 1);
    return readAll(in, seen, sizes, count);
  }

  /** Checks stores that have been read: see {@link #readAll}. */
  static void requireOrder(BinaryReader in, List<? extends DotStore> stores, int[] sizes) {
    int next = 0;
    for (int size : sizes) {
      Dot last = null;
      // To find the first dot of a map, all are looked at: one store alone is always in order.
      for (int i = size == 1 ? 1 : 0; i < size; i++) {
        Dot first = Columns.firstOf(stores.get(next + i));
        if (last != null && last.compareTo(first) >= 0) {
          throw in.malformed("dot " + first + " is duplicated or out of order");
        }
        last = first;
      }
      next += size;
    }
  }

  /** The decoded causal context: the replicas and all dots seen. */
  static final class Seen {
    private final Replicas replicas;
    private final CausalContext context;

    /** The end of each replica's contiguous prefix of dots. */
    private final long[] contiguous;

    Seen(Replicas replicas, CausalContext context) {
      this.replicas = replicas;
      this.context = context;
      this.contiguous = new long[replicas.size()];
      for (int i = 0; i < contiguous.length; i++) {
        contiguous[i] = context.vector().get(replicas.get(i));
      }
    }

    Replicas replicas() {
      return replicas;
    }

    CausalContext context() {
      return context;
    }

    boolean contains(int replica, long sequence) {
      return sequence <= contiguous[replica]
          || context.contains(new Dot(replicas.get(replica), sequence));
    }
  }
}
