package dev.converge.edge.client.internal.view;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Json;
import dev.converge.pekko.CommandRefusedException;
import java.util.List;

/**
 * An edit of a text or a list by position.
 *
 * @param insert a string or an array
 */
public record Splice(int index, int delete, JsonNode insert) {
  /**
   * Returns the command that makes this edit by the ids of elements, whatever else has changed.
   *
   * @throws IllegalArgumentException if the positions are beyond the end
   * @throws CommandRefusedException if the type refuses the edit
   */
  public JsonNode byIds(EngineView<?, ?, ?>.Stack shown, String author) {
    ObjectNode splice =
        Json.object()
            .put("command", "splice")
            .put("index", index)
            .put("delete", delete)
            .put("author", author)
            .set(insert.isTextual() ? "text" : "elements", insert);
    ObjectNode merge = Json.object().put("command", "merge");
    for (JsonNode event : shown.preview(splice)) {
      merge.set("runs", event.get("runs"));
      merge.set("deletions", event.get("deletions"));
    }
    return merge;
  }

  /** Returns two smaller edits with the same effect; none if this one cannot be split. */
  public List<Splice> halves() {
    String text = insert.asText();
    int length = insert.isTextual() ? text.codePointCount(0, text.length()) : insert.size();
    if (length < 2 && delete < 2) {
      return List.of();
    }
    int half = length / 2;
    return List.of(
        new Splice(index, delete / 2, slice(0, half)),
        new Splice(index + half, delete - delete / 2, slice(half, length)));
  }

  private JsonNode slice(int from, int to) {
    if (insert.isTextual()) {
      String text = insert.textValue();
      return Json.text(
          text.substring(text.offsetByCodePoints(0, from), text.offsetByCodePoints(0, to)));
    }
    ArrayNode part = Json.array();
    for (int i = from; i < to; i++) {
      part.add(insert.get(i));
    }
    return part;
  }
}
