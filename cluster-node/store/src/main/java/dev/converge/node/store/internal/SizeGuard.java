package dev.converge.node.store.internal;

import dev.converge.crdt.ORMap;
import dev.converge.crdt.Timestamped;
import dev.converge.crdt.Variant;
import dev.converge.crdt.causal.DotFun;
import dev.converge.crdt.causal.DotMap;
import dev.converge.crdt.causal.DotStore;
import dev.converge.node.store.Element;
import dev.converge.node.store.JsonValue;
import dev.converge.node.store.StoreLimitException;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.node.store.internal.type.RightsRow;
import dev.converge.node.store.internal.type.SequencePart;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Rejects writes that are too large to replicate, or that make a value too large. A value that
 * already exceeds the limit may still shrink or keep its size.
 *
 * <p>Sizes are estimates of the encoding. A value with many dots is measured once in O(n), and its
 * size is then maintained in O(change). Not thread-safe: guarded by its bucket's lock.
 */
public final class SizeGuard {
  /** A value with at most this many dots, each from a small write, needs no measuring. */
  private static final int SMALL_DOTS = 64;

  private static final int SMALL_WRITE = 1 << 10;
  private static final int BYTES_OF_A_DOT = 14;
  private static final int LONGER_NUMBER = 8;

  private final StoreLimits limits;

  /** The sizes of values that are not small; null until there is one. */
  private @Nullable Map<String, Long> sizes;

  SizeGuard(StoreLimits limits) {
    this.limits = limits;
  }

  /** Updates a key's size after a remote change. */
  void joined(String key, @Nullable DotStore was, @Nullable DotStore is) {
    if (sizes != null) {
      sizes.computeIfPresent(key, (_, size) -> is == null ? null : size + growth(was, is));
    }
  }

  /**
   * Checks a write to {@code key} before it is applied.
   *
   * @param isDeletion whether it only deletes from a list or a text, which is allowed at any size
   *     although it adds a few bytes
   * @throws StoreLimitException if a limit would be exceeded; nothing has changed then
   */
  void check(
      String key,
      DotStore written,
      @Nullable DotStore was,
      @Nullable DotStore is,
      boolean isDeletion) {
    if (written.isEmpty() || is == null) {
      joined(key, was, is); // it only removes
      return;
    }
    long deltaBytes = estimate(written);
    if (deltaBytes > limits.writeBytes()) {
      throw StoreLimitException.write(key, deltaBytes, limits.writeBytes());
    }
    Long known = sizes == null ? null : sizes.get(key);
    if (known == null
        && is.size() <= SMALL_DOTS
        && deltaBytes <= SMALL_WRITE
        && (long) SMALL_DOTS * SMALL_WRITE <= limits.valueBytes()) {
      return;
    }
    if (sizes == null) {
      sizes = new HashMap<>();
    }
    long growth = growth(was, is);
    long size = known == null ? estimate(is) : known + growth;
    if (size > limits.valueBytes() && growth > 0 && !isDeletion) {
      if (was != null) {
        sizes.put(key, size - growth);
      }
      throw StoreLimitException.value(key, size, limits.valueBytes());
    }
    sizes.put(key, size);
  }

  /**
   * Checks a write while the heap is full.
   *
   * @throws StoreLimitException if the value would grow by more than the lengthening of a number
   */
  static void checkNoGrowth(
      String key, ORMap<String, Variant> before, ORMap<String, Variant> after) {
    if (growth(Buckets.store(before).get(key), Buckets.store(after).get(key)) > LONGER_NUMBER) {
      throw StoreLimitException.noRoom(key);
    }
  }

  /** Forgets a removed key. */
  void removed(String key) {
    if (sizes != null) {
      sizes.remove(key);
    }
  }

  /**
   * Returns the growth in estimated size between two states of a value. O(difference), or O(n) for
   * a value that is a single {@link DotFun}.
   */
  @SuppressWarnings("unchecked") // Both are of one key, and so of one kind.
  public static long growth(@Nullable DotStore was, @Nullable DotStore is) {
    if (was == is) {
      return 0;
    }
    if (was instanceof DotMap<?, ?> && is instanceof DotMap<?, ?>) {
      DotMap<Object, DotStore> old = (DotMap<Object, DotStore>) was;
      DotMap<Object, DotStore> now = (DotMap<Object, DotStore>) is;
      long[] growth = {0};
      old.forEachChangedKey(
          now,
          key -> {
            DotStore before = old.get(key);
            DotStore after = now.get(key);
            growth[0] += growth(before, after);
            growth[0] += before == null ? ofKey(key) : after == null ? -ofKey(key) : 0;
          });
      return growth[0];
    }
    return (is == null ? 0 : estimate(is)) - (was == null ? 0 : estimate(was));
  }

  /** Estimates the encoded size of {@code store} in bytes. O(n). */
  public static long estimate(DotStore store) {
    if (store instanceof DotMap<?, ?> map) {
      long bytes = 3;
      for (Map.Entry<?, ? extends DotStore> e : map) {
        bytes += ofKey(e.getKey()) + estimate(e.getValue());
      }
      return bytes;
    }
    if (store instanceof DotFun<?> fun) {
      long bytes = 3;
      for (Map.Entry<?, ?> e : fun) {
        bytes += BYTES_OF_A_DOT + ofContent(e.getValue());
      }
      return bytes;
    }
    return 3L + (long) BYTES_OF_A_DOT * store.size();
  }

  static long ofKey(Object key) {
    if (key instanceof Element.Text text) {
      return 4L + text.value().length();
    }
    if (key instanceof Element.Numeric number) {
      return 6L + number.value().unscaledValue().bitLength() / 8;
    }
    return 3L + ((String) key).length();
  }

  private static long ofContent(Object content) {
    return switch (content) {
      case BigInteger number -> 2L + number.bitLength() / 8;
      case Timestamped<?> write -> 12L + ofContent(write.value());
      case JsonValue json -> 4L + json.text().length();
      case SequencePart<?> part -> 40L + part.size();
      case RightsRow row -> row.size();
      default -> content instanceof String text ? 3L + text.length() : 16L;
    };
  }
}
