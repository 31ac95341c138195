package dev.converge.edge.client.internal.store;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Index keys that never reach the disk, for encrypted data and for devices without a directory. */
public final class MemoryKeys implements KeyTable {
  private final NavigableMap<String, String> ids = new TreeMap<>();
  private final Map<String, List<String>> keys = new HashMap<>();

  @Override
  public List<String> stale(int limit) {
    return List.of();
  }

  @Override
  public void replace(Map<String, List<String>> keysById) {
    keysById.forEach((id, next) -> {
      List<String> old = next.isEmpty() ? keys.remove(id) : keys.put(id, next);
      if (old != null) {
        old.forEach(ids::remove);
      }
      next.forEach(key -> ids.put(key, id));
    });
  }

  @Override
  public List<Entry> scan(String from, String to, boolean isDescending, int limit) {
    NavigableMap<String, String> range = ids.subMap(from, true, to, false);
    List<Entry> page = new ArrayList<>();
    for (Map.Entry<String, String> key :
        (isDescending ? range.descendingMap() : range).entrySet()) {
      if (page.size() == limit) {
        break;
      }
      page.add(new Entry(key.getKey(), key.getValue()));
    }
    return page;
  }
}
