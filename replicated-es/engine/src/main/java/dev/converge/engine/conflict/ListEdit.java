package dev.converge.engine.conflict;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An edit to a list whose entries have ids, expressed as the user's intent. Immutable if the
 * entries are.
 *
 * @param <T> the entry type
 */
public sealed interface ListEdit<T> {
  /** Returns the entry's id. */
  String id();

  /**
   * Inserts an entry, or replaces the entry with the same id in place.
   *
   * @param id the entry's id
   * @param value the entry
   * @param after the id of the preceding entry, or null to insert at the start. If that entry no
   *     longer exists, the new entry is appended
   * @param <T> the entry type
   */
  record Put<T>(String id, T value, @Nullable String after) implements ListEdit<T> {}

  /**
   * Removes an entry.
   *
   * @param id the entry's id; an unknown id is ignored
   * @param <T> the entry type
   */
  record Remove<T>(String id) implements ListEdit<T> {}

  /**
   * Computes the edits that turn one list into another: new and changed entries are put, and
   * missing ones are removed. Reordering alone produces no edits. Costs O(n).
   *
   * @param id returns the id of an entry, which must be unique within each list
   * @throws IllegalArgumentException if a list contains a duplicate id
   */
  static <T> List<ListEdit<T>> between(
      List<T> before, List<T> after, Function<? super T, String> id) {
    Map<String, T> old = byId(before, id);
    Set<String> kept = new HashSet<>(byId(after, id).keySet());
    List<ListEdit<T>> edits = new ArrayList<>();
    for (T entry : before) {
      if (!kept.contains(id.apply(entry))) {
        edits.add(new Remove<>(id.apply(entry)));
      }
    }
    String previous = null;
    for (T entry : after) {
      String name = id.apply(entry);
      if (!entry.equals(old.get(name))) {
        edits.add(new Put<>(name, entry, previous));
      }
      previous = name;
    }
    return edits;
  }

  private static <T> Map<String, T> byId(List<T> list, Function<? super T, String> id) {
    Map<String, T> entries = new HashMap<>();
    for (T entry : list) {
      if (entries.put(id.apply(entry), entry) != null) {
        throw new IllegalArgumentException(
            "duplicate id '" + id.apply(entry) + "' in the list " + list);
      }
    }
    return entries;
  }

  /**
   * Applies the edits in order and returns the result as a new list. Costs O(n · edits).
   *
   * @param id returns the id of an entry
   */
  static <T> List<T> apply(
      List<T> list, List<? extends ListEdit<T>> edits, Function<? super T, String> id) {
    List<T> result = new ArrayList<>(list);
    for (ListEdit<T> edit : edits) {
      int at = indexOf(result, edit.id(), id);
      if (edit instanceof Remove<T>) {
        if (at >= 0) {
          result.remove(at);
        }
      } else if (edit instanceof Put<T> put) {
        if (at >= 0) {
          result.set(at, put.value());
        } else {
          int anchor = put.after() == null ? -1 : indexOf(result, put.after(), id);
          boolean lost = put.after() != null && anchor < 0;
          result.add(lost ? result.size() : anchor + 1, put.value());
        }
      }
    }
    return result;
  }

  private static <T> int indexOf(List<T> list, String wanted, Function<? super T, String> id) {
    for (int i = 0; i < list.size(); i++) {
      if (id.apply(list.get(i)).equals(wanted)) {
        return i;
      }
    }
    return -1;
  }
}
