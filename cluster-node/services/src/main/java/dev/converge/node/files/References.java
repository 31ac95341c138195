package dev.converge.node.files;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the files that JSON references. A reference is an object {@code {"$file": HASH, "size":
 * BYTES}} at any depth. Nodes cannot read sealed values, so for these the reference is the name of
 * a field: {@code $file:HASH:BYTES}.
 */
final class References {
  private static final Pattern MARKER = Pattern.compile("\\$file:([0-9a-f]{64}):([0-9]{1,18})");

  private References() {}

  /** Returns the sizes by hash. Malformed references are ordinary data. */
  static Map<String, Long> inState(JsonNode state) {
    Map<String, Long> sizes = new HashMap<>();
    collect(state, false, sizes);
    return sizes;
  }

  /** Works like {@link #inState} for events, where a field's name can be a string in a path. */
  static Map<String, Long> inEvents(List<JsonNode> events) {
    Map<String, Long> sizes = new HashMap<>();
    events.forEach(event -> collect(event, true, sizes));
    return sizes;
  }

  private static void collect(JsonNode value, boolean hasPaths, Map<String, Long> sizes) {
    JsonNode hash = value.path("$file");
    JsonNode size = value.path("size");
    if (hash.isTextual()
        && FileKey.isHash(hash.asText())
        && size.canConvertToExactIntegral()
        && size.canConvertToLong()
        && size.asLong() >= 0) {
      sizes.putIfAbsent(hash.asText(), size.asLong());
    }
    for (Map.Entry<String, JsonNode> field : value.properties()) {
      if (!field.getValue().isNull()) {
        collectName(field.getKey(), sizes);
      }
    }
    for (JsonNode inner : value) {
      if (inner.isContainerNode()) {
        collect(inner, hasPaths, sizes);
      } else if (hasPaths && inner.isTextual()) {
        collectName(inner.asText(), sizes);
      }
    }
  }

  private static void collectName(String name, Map<String, Long> sizes) {
    Matcher marker = MARKER.matcher(name);
    if (marker.matches()) {
      sizes.putIfAbsent(marker.group(1), Long.parseLong(marker.group(2)));
    }
  }
}
