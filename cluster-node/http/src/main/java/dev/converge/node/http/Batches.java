package dev.converge.node.http;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.json.Fields;
import java.util.ArrayList;
import java.util.List;

/** Parses the bodies of batch requests. */
public final class Batches {
  private Batches() {}

  /** Returns the elements of the body's only field, an array of at most {@code most} elements. */
  public static List<JsonNode> of(Call call, String field, int most) {
    Fields fields = call.fields();
    JsonNode elements = fields.any(field);
    fields.end();
    if (!elements.isArray() || elements.size() > most) {
      throw Problem.badRequest(
          "field '" + field + "' of the body must be an array of at most " + most + " " + field);
    }
    List<JsonNode> each = new ArrayList<>();
    elements.forEach(each::add);
    return each;
  }
}
