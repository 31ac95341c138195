package dev.converge.node.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The JSON fields that a backup's header and trailer have for each partition. Those of a single
 * partition are in the enclosing object, where format version 1 has them.
 */
final class Sections {
  private static final String FIELD = "partitions";

  private Sections() {}

  static <T> ObjectNode write(ObjectNode json, List<T> sections, BiConsumer<T, ObjectNode> fields) {
    if (sections.size() == 1) {
      fields.accept(sections.get(0), json);
    } else {
      ArrayNode array = json.putArray(FIELD);
      sections.forEach(section -> fields.accept(section, array.addObject()));
    }
    return json;
  }

  static <T> List<T> read(JsonNode json, Function<JsonNode, T> fields) {
    return json.has(FIELD)
        ? json.path(FIELD).valueStream().map(fields).toList()
        : List.of(fields.apply(json));
  }
}
