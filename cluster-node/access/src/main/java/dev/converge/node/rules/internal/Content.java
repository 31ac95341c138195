package dev.converge.node.rules.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import dev.converge.entity.internal.builtin.Document;
import dev.converge.entity.internal.builtin.Document.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * An entity as rules and schemas see it.
 *
 * @param doc a document's fields, or its last ones if it is deleted; for other types the state's
 *     JSON
 * @param isPurged whether it is a deleted document whose fields are gone
 */
public record Content(Status status, JsonNode doc, boolean isPurged) {
  static final JsonNode EMPTY = new ObjectNode(JsonNodeFactory.instance, Map.of());
  public static final Content ABSENT = new Content(Status.ABSENT, EMPTY);

  public Content(Status status, JsonNode doc) {
    this(status, doc, false);
  }

  /** Returns a view of a document, without copying or rendering anything. */
  static Content of(Document.State state) {
    Map<String, Document.Field> fields = state.fields();
    Map<String, JsonNode> values = Maps.transformValues(fields, Document.Field::value);
    return new Content(
        state.status(), new ObjectNode(JsonNodeFactory.instance, values), state.isPurged());
  }

  public static Content live(JsonNode doc) {
    return new Content(Status.LIVE, doc);
  }

  /** Returns the names of the top-level fields that were added, removed or given another value. */
  List<String> changedSince(Content old) {
    List<String> changed = new ArrayList<>();
    int kept = 0;
    for (Map.Entry<String, JsonNode> field : doc.properties()) {
      JsonNode before = old.doc.get(field.getKey());
      if (before != null) {
        kept++;
      }
      if (!field.getValue().equals(before)) {
        changed.add(field.getKey());
      }
    }
    if (kept < old.doc.size()) {
      for (Map.Entry<String, JsonNode> field : old.doc.properties()) {
        if (!doc.has(field.getKey())) {
          changed.add(field.getKey());
        }
      }
    }
    return changed;
  }
}
