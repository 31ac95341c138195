package dev.converge.node.store.internal.bucket;

import dev.converge.replica.sql.IdOrder;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The keys of all buckets. It always counts them, but sorts them only from the first request for a
 * list on: inserting into a million sorted keys costs as much as the write itself, and many nodes
 * never list keys. Thread-safe.
 */
public final class KeyIndex {
  private final AtomicInteger count = new AtomicInteger();
  private final Consumer<Set<String>> addAll;

  /** The sorted keys, built on first use; complete once {@link #isBuilt}. */
  private volatile @Nullable NavigableSet<String> order;

  private volatile boolean isBuilt;

  /** Creates the index; {@code addAll} adds the keys of each bucket to a set, under its lock. */
  public KeyIndex(Consumer<Set<String>> addAll) {
    this.addAll = addAll;
  }

  /** Returns the number of keys. */
  public int size() {
    return count.get();
  }

  /** Adds a key. The caller holds its bucket's lock. */
  public void add(String key) {
    count.incrementAndGet();
    NavigableSet<String> keys = order;
    if (keys != null) {
      keys.add(key);
    }
  }

  /** Removes a key. The caller holds its bucket's lock. */
  public void remove(String key) {
    count.decrementAndGet();
    NavigableSet<String> keys = order;
    if (keys != null) {
      keys.remove(key);
    }
  }

  /** Returns all keys in order. The first call takes O(keys · log keys), later ones nothing. */
  public NavigableSet<String> inOrder() {
    NavigableSet<String> keys = order;
    return keys != null && isBuilt ? keys : built();
  }

  private synchronized NavigableSet<String> built() {
    NavigableSet<String> keys = order;
    if (keys == null) {
      keys = new ConcurrentSkipListSet<>(IdOrder.BY_CODE_POINT);
      // Later changes see the set, and earlier ones are copied from the buckets.
      order = keys;
      addAll.accept(keys);
      isBuilt = true;
    }
    return keys;
  }
}
