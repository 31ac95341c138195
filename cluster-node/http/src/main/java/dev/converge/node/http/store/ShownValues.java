package dev.converge.node.http.store;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.entity.internal.json.LazyJson;
import dev.converge.node.http.Call;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Selects the values that a write response includes: the value after each write if all fit the
 * limit, else the last value of each key if those fit, else none. This bounds the size and the cost
 * of a response, however large the values are.
 */
final class ShownValues {
  /** The field that is {@code true} in a result whose value is omitted. */
  static final String OMITTED = "valueOmitted";

  /** The approximate character limit for all values in a response. */
  static final long MOST = 1 << 20;

  private ShownValues() {}

  /** Returns each write's result, with the selected values. O({@link #MOST} + writes). */
  static List<ObjectNode> results(Call call, List<WriteResult> all) {
    if (call.wantsMinimal()) {
      return all.stream().map(WriteResult::result).toList();
    }
    if (all.size() == 1) {
      LazyJson value = all.get(0).value();
      return List.of(result(all.get(0), value != null && value.size(MOST) <= MOST));
    }
    Set<Integer> shown = shown(all);
    List<ObjectNode> results = new ArrayList<>(all.size());
    for (int i = 0; i < all.size(); i++) {
      results.add(result(all.get(i), shown.contains(i)));
    }
    return results;
  }

  private static ObjectNode result(WriteResult done, boolean isShown) {
    LazyJson value = done.value();
    if (value == null) {
      return done.result();
    }
    ObjectNode result = done.result().deepCopy();
    return isShown ? result.set("value", value.tree()) : result.put(OMITTED, true);
  }

  /** Returns the indexes of the writes whose values are shown. */
  private static Set<Integer> shown(List<WriteResult> all) {
    Set<Integer> each = new HashSet<>(IntStream.range(0, all.size()).boxed().toList());
    if (areShort(all, each)) {
      return each;
    }
    Map<String, Integer> last = new HashMap<>();
    for (int i = 0; i < all.size(); i++) {
      String key = all.get(i).key();
      if (key != null) {
        last.put(key, i);
      }
    }
    Set<Integer> lasts = Set.copyOf(last.values());
    return lasts.size() < all.size() && areShort(all, lasts) ? lasts : Set.of();
  }

  private static boolean areShort(List<WriteResult> all, Iterable<Integer> indexes) {
    long left = MOST;
    for (int i : indexes) {
      LazyJson value = all.get(i).value();
      left -= value == null ? 0 : value.size(left);
      if (left < 0) {
        return false;
      }
    }
    return true;
  }
}
