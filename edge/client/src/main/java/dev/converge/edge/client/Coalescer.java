package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Fields;
import java.math.BigInteger;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Merges two consecutive, unsent commands for the same entity into one. */
public interface Coalescer {
  /**
   * Returns a command that has the effect of both commands, or null to keep them separate. Must not
   * modify its arguments.
   */
  @Nullable JsonNode merge(JsonNode earlier, JsonNode later);

  /**
   * Returns the built-in coalescer for documents and counters, which merges commands with the same
   * name.
   */
  static Coalescer readyMade() {
    return Coalescer::sameKind;
  }

  private static @Nullable JsonNode sameKind(JsonNode earlier, JsonNode later) {
    ObjectNode merged = earlier.deepCopy();
    ObjectNode rest = later.deepCopy();
    List<String> payload = List.of("fields", "edits", "by");
    if (!rest.remove(payload).equals(merged.deepCopy().remove(payload))) {
      return null;
    }
    switch (later.path("command").asText()) {
      case "patch" -> merged.withObjectProperty("fields").setAll((ObjectNode) later.get("fields"));
      case "replace" -> merged.set("fields", later.get("fields"));
      case "edit" -> merged.withArrayProperty("edits").addAll((ArrayNode) later.get("edits"));
      case "increment", "decrement" -> merged.put("by", by(earlier).add(by(later)));
      default -> {
        return null;
      }
    }
    return merged;
  }

  private static BigInteger by(JsonNode command) {
    return Fields.of("the command", command).positive("by", BigInteger.ONE);
  }
}
