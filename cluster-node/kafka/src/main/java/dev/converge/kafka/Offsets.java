package dev.converge.kafka;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The source partitions and offsets that Connect stores. This format must stay readable. */
final class Offsets {
  /** The cursor of a type without an offset: each entity's state, and then the later events. */
  static final String FIRST = "states";

  private static final String TYPE = "type";
  private static final String CURSOR = "cursor";

  private Offsets() {}

  static Map<String, String> partition(String type) {
    return Map.of(TYPE, type);
  }

  static Map<String, String> offset(String cursor) {
    return Map.of(CURSOR, cursor);
  }

  static String cursor(@Nullable Map<String, ?> stored) {
    return stored == null ? FIRST : String.valueOf(stored.get(CURSOR));
  }

  static boolean isValid(@Nullable Map<String, ?> partition, Map<String, ?> offset) {
    return partition != null && hasOnly(partition, TYPE) && hasOnly(offset, CURSOR);
  }

  private static boolean hasOnly(Map<String, ?> map, String key) {
    return map.size() == 1 && map.get(key) instanceof String value && !value.isEmpty();
  }

  /** Returns an offset in the format of Connect's REST API, for error messages. */
  static String json(String type, String cursor) {
    return Json.object()
        .putPOJO("partition", partition(type))
        .putPOJO("offset", offset(cursor))
        .toString();
  }
}
