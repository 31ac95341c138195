package dev.converge.node.store.internal;

import dev.converge.crdt.ORMap;
import dev.converge.crdt.Variant;
import dev.converge.crdt.causal.DotFun;
import dev.converge.crdt.causal.DotMap;
import dev.converge.crdt.causal.DotStore;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.node.store.SequenceValue;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.node.store.internal.type.SequencePart;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The effect of removing a key on the generations of a sequence: see {@link SequenceValue}. */
final class Generations {
  private static final List<StoreType<?>> SEQUENCES = List.of(StoreType.TEXT, StoreType.RGA);

  private Generations() {}

  /**
   * Returns the delta that removes the value of {@code key}. It also removes the roots that have
   * not arrived yet, since a fragment of a text would otherwise remain.
   */
  static ORMap<String, Variant> removal(ORMap<String, Variant> state, String key) {
    List<Dot> missing =
        in(Buckets.store(state).get(key), Buckets.context(state), SequenceValue::missingRoots);
    ORMap<String, Variant> removal = state.remove(key);
    return missing.isEmpty() ? removal : removal.merge(Buckets.removal(missing));
  }

  /** Returns the dots of a key's sequence parts whose generation was removed. */
  static List<Dot> garbage(@Nullable DotStore variant, CausalContext context) {
    return in(variant, context, SequenceValue::garbage);
  }

  /** Drops the decoded copies of a key's sequences; returns about how many bytes they had. */
  static long forgetDecoded(DotStore variant) {
    long bytes = 0;
    for (StoreType<?> type : SEQUENCES) {
      if (stored((DotMap<?, ?>) variant, type) instanceof DotFun<?> parts) {
        boolean wasDecoded = false;
        for (Map.Entry<Dot, ?> part : parts) {
          wasDecoded |= ((SequencePart<?>) part.getValue()).forget();
        }
        bytes += wasDecoded ? SizeGuard.estimate(parts) : 0;
      }
    }
    return bytes;
  }

  /** Returns whether a key's value has a text or a list. */
  static boolean hasSequence(@Nullable DotStore variant) {
    if (variant instanceof DotMap<?, ?> values) {
      for (StoreType<?> type : SEQUENCES) {
        if (stored(values, type) != null) {
          return true;
        }
      }
    }
    return false;
  }

  private static List<Dot> in(
      @Nullable DotStore variant,
      CausalContext context,
      BiFunction<DotFun<?>, CausalContext, List<Dot>> search) {
    List<Dot> found = List.of();
    if (variant instanceof DotMap<?, ?> values) {
      for (StoreType<?> type : SEQUENCES) {
        if (stored(values, type) instanceof DotFun<?> parts) {
          List<Dot> more = search.apply(parts, context);
          if (!more.isEmpty()) {
            found = new ArrayList<>(found);
            found.addAll(more);
          }
        }
      }
    }
    return found;
  }

  @SuppressWarnings("unchecked") // The keys of a variant are the names of types.
  private static @Nullable DotStore stored(DotMap<?, ?> variant, StoreType<?> type) {
    return ((DotMap<String, DotStore>) variant).get(type.name());
  }
}
