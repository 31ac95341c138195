package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Fields;
import java.math.BigInteger;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A rule that makes one command of two consecutive ones to an entity, before either was sent. */
public interface Coalescer {
  /**
   * Returns a command with the effect of both, or null to keep them apart. Must not change its
   * arguments.
   */
  @Nullable JsonNode merge(JsonNode earlier, JsonNode later);

  /** Returns the rule for documents and counters: it merges commands of the same name. */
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
