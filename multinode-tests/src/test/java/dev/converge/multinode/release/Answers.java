package dev.converge.multinode.release;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.multinode.suite.JsonHttp;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A node's answers, without what a later version may word in another way; a long text is its length
 * and hash.
 */
final class Answers {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int LONG = 10_000;

  /** Texts for people, and tokens that only the node itself reads. */
  private static final Set<String> WORDING =
      Set.of("reason", "detail", "title", "cursor", "next", "context");

  private Answers() {}

  static JsonNode of(JsonHttp node, String path) {
    JsonHttp.Answer answer = node.get(path);
    ObjectNode kept = JSON.createObjectNode().put("status", answer.status());
    JsonNode body = kept(answer.body());
    if (answer.status() >= 400 && body instanceof ObjectNode problem) {
      problem.remove("type"); // at first all had the same
    }
    return kept.set("body", body);
  }

  private static JsonNode kept(JsonNode value) {
    if (value instanceof ObjectNode object) {
      ObjectNode kept = JSON.createObjectNode();
      for (Map.Entry<String, JsonNode> field : object.properties()) {
        if (!WORDING.contains(field.getKey())) {
          kept.set(field.getKey(), kept(field.getValue()));
        }
      }
      return kept;
    }
    if (value instanceof ArrayNode array) {
      ArrayNode kept = JSON.createArrayNode();
      array.forEach(element -> kept.add(kept(element)));
      return kept;
    }
    String text = value.isTextual() ? value.textValue() : "";
    return text.length() > LONG
        ? JSON.getNodeFactory().textNode(text.length() + " characters, " + text.hashCode())
        : value;
  }

  /**
   * Returns the parts of {@code expected} that {@code actual} lacks, by path; new fields are
   * allowed.
   */
  static Map<String, String> missing(JsonNode expected, JsonNode actual) {
    Map<String, String> missing = new TreeMap<>();
    compare("", expected, actual, missing);
    return missing;
  }

  private static void compare(
      String place, JsonNode expected, JsonNode actual, Map<String, String> missing) {
    if (expected.isObject() && actual.isObject()) {
      for (Map.Entry<String, JsonNode> field : expected.properties()) {
        compare(
            place + "/" + field.getKey(), field.getValue(), actual.path(field.getKey()), missing);
      }
    } else if (expected.isArray() && expected.size() == actual.size()) {
      for (int i = 0; i < expected.size(); i++) {
        compare(place + "/" + i, expected.get(i), actual.get(i), missing);
      }
    } else if (!expected.equals(actual)) {
      missing.put(place, "was " + expected + ", is " + actual);
    }
  }
}
