package dev.converge.edge.client.internal.query;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The definition of one index. An entity's key consists of the index's number, the {@linkplain
 * JsonOrder#key keys} of its values, and its id.
 *
 * @param number distinguishes the indexes of a type
 */
public record Index(int number, List<String> paths) {
  /** The suffix of a path that has one key for each element of an array. */
  public static final String ELEMENTS = "[]";

  /** The most characters in the key of one value. */
  static final int LONGEST = 1_024;

  private static final int MAX_PATHS = 8;

  public Index {
    paths = List.copyOf(paths);
    if (paths.isEmpty()
        || paths.size() > MAX_PATHS
        || paths.contains("")
        || Set.copyOf(paths).size() < paths.size()
        || paths.stream().filter(path -> path.endsWith(ELEMENTS)).count() > 1) {
      throw new IllegalArgumentException(
          ("an index must have 1 to " + MAX_PATHS + " distinct, non-empty paths,")
              + (" of which at most one ends with [], but was " + paths));
    }
  }

  /** Returns the start of the keys that are in order. */
  public String prefix() {
    return Integer.toString(number) + JsonOrder.END;
  }

  /** Returns the start of the keys of entities with a long value, which every query must read. */
  public String overflow() {
    return number + "!" + JsonOrder.END;
  }

  public List<String> keys(String id, JsonNode state) {
    List<String> keys = new ArrayList<>(List.of(prefix()));
    for (String path : paths) {
      List<String> longer = new ArrayList<>();
      for (String value : values(state, path)) {
        if (value.length() > LONGEST) {
          return new ArrayList<>(List.of(overflow() + JsonOrder.escaped(id)));
        }
        keys.forEach(key -> longer.add(key + value));
      }
      keys = longer;
    }
    keys.replaceAll(key -> key + JsonOrder.escaped(id));
    return keys;
  }

  private static Set<String> values(JsonNode state, String path) {
    Set<String> keys = new TreeSet<>();
    if (path.endsWith(ELEMENTS)) {
      JsonNode array = JsonOrder.at(state, path.substring(0, path.length() - ELEMENTS.length()));
      for (int i = 0; array.isArray() && i < array.size(); i++) {
        keys.add(JsonOrder.key(array.get(i)));
      }
    } else {
      keys.add(JsonOrder.key(JsonOrder.at(state, path)));
    }
    return keys;
  }
}
