package dev.converge.edge.client.internal.store;

import dev.converge.edge.client.store.StoreException;
import java.util.List;
import java.util.Map;

/**
 * The sorted index keys of one entity type. Keys are ASCII and unique. Used by one thread at a
 * time; its methods throw {@link StoreException} on disk failures.
 */
public interface KeyTable {
  /** A key, and the id of its entity. */
  record Entry(String key, String id) {}

  /** Returns at most {@code limit} ids whose keys the store has found to be out of date. */
  List<String> stale(int limit);

  /** Replaces all keys of these entities, which are then no longer stale. */
  void replace(Map<String, List<String>> keysById);

  /** Returns the first or last {@code limit} keys in {@code [from, to)}, starting at that end. */
  List<Entry> scan(String from, String to, boolean isDescending, int limit);
}
