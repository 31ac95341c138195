package dev.converge.edge.protocol.internal;

import static dev.converge.edge.protocol.internal.StatePatch.index;
import static dev.converge.edge.protocol.internal.StatePatch.require;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * Patches of JSON: {@code [path, value]} sets, {@code [path]} removes a field, {@code [path, at,
 * count, insert]} splices a string or an array. JSON Patch (RFC 6902) has no splice, and would send
 * a long text again for each letter typed.
 */
final class JsonDiff {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  /** Shorter strings are set whole. */
  private static final int LONG_TEXT = 32;

  private JsonDiff() {}

  static ArrayNode between(JsonNode before, JsonNode after) {
    ArrayNode steps = JSON.arrayNode();
    compare(JSON.arrayNode(), before, after, steps);
    return steps;
  }

  private static void compare(ArrayNode path, JsonNode before, JsonNode after, ArrayNode steps) {
    if (before.equals(after)) {
      return;
    }
    if (before.isObject() && after.isObject()) {
      for (Map.Entry<String, JsonNode> field : before.properties()) {
        if (!after.has(field.getKey())) {
          steps.addArray().add(path.deepCopy().add(field.getKey()));
        }
      }
      for (Map.Entry<String, JsonNode> field : after.properties()) {
        compare(
            path.deepCopy().add(field.getKey()),
            before.path(field.getKey()),
            field.getValue(),
            steps);
      }
    } else if (before.isArray() && after.isArray()) {
      compareArrays(path, before, after, steps);
    } else if (before.isTextual() && after.isTextual() && after.textValue().length() >= LONG_TEXT) {
      compareTexts(path, before.textValue(), after.textValue(), steps);
    } else {
      steps.addArray().add(path).add(after);
    }
  }

  private static void compareArrays(
      ArrayNode path, JsonNode before, JsonNode after, ArrayNode steps) {
    if (before.size() == after.size()) {
      for (int i = 0; i < after.size(); i++) {
        compare(path.deepCopy().add(i), before.get(i), after.get(i), steps);
      }
      return;
    }
    int shorter = Math.min(before.size(), after.size());
    int head = countWhile(shorter, i -> before.get(i).equals(after.get(i)));
    int tail =
        countWhile(
            shorter - head,
            i -> before.get(before.size() - 1 - i).equals(after.get(after.size() - 1 - i)));
    steps
        .addArray()
        .add(path)
        .add(head)
        .add(before.size() - head - tail)
        .add(slice(after, head, after.size() - tail));
  }

  private static void compareTexts(ArrayNode path, String before, String after, ArrayNode steps) {
    int shorter = Math.min(before.length(), after.length());
    int head = countWhile(shorter, i -> before.charAt(i) == after.charAt(i));
    // Half a surrogate pair would not survive UTF-8.
    if (head > 0 && Character.isHighSurrogate(after.charAt(head - 1))) {
      head--;
    }
    int tail =
        countWhile(
            shorter - head,
            i -> before.charAt(before.length() - 1 - i) == after.charAt(after.length() - 1 - i));
    if (tail > 0 && Character.isLowSurrogate(after.charAt(after.length() - tail))) {
      tail--;
    }
    steps
        .addArray()
        .add(path)
        .add(head)
        .add(before.length() - head - tail)
        .add(after.substring(head, after.length() - tail));
  }

  private static int countWhile(int max, IntPredicate holds) {
    int count = 0;
    while (count < max && holds.test(count)) {
      count++;
    }
    return count;
  }

  private static ArrayNode slice(JsonNode array, int from, int to) {
    ArrayNode part = JSON.arrayNode();
    for (int i = from; i < to; i++) {
      part.add(array.get(i));
    }
    return part;
  }

  static JsonNode apply(JsonNode before, JsonNode steps) {
    JsonNode state = before.deepCopy();
    for (JsonNode step : steps) {
      require(step.path(0).isArray());
      state = apply(state, step, 0);
    }
    return state;
  }

  private static JsonNode apply(JsonNode node, JsonNode step, int depth) {
    JsonNode path = step.get(0);
    if (depth == path.size()) {
      return step.size() == 2 ? step.get(1).deepCopy() : splice(node, step);
    }
    JsonNode key = path.get(depth);
    if (node instanceof ArrayNode array) {
      int at = index(key, array.size() - 1);
      array.set(at, apply(array.get(at), step, depth + 1));
      return array;
    }
    require(node.isObject() && key.isTextual());
    ObjectNode object = (ObjectNode) node;
    return step.size() == 1 && depth == path.size() - 1
        ? object.without(key.textValue())
        : object.set(key.textValue(), apply(object.path(key.textValue()), step, depth + 1));
  }

  private static JsonNode splice(JsonNode node, JsonNode step) {
    JsonNode insert = step.path(3);
    require(node.isTextual() ? insert.isTextual() : node.isArray() && insert.isArray());
    int length = node.isTextual() ? node.textValue().length() : node.size();
    int at = index(step.get(1), length);
    int end = at + index(step.get(2), length - at);
    return node.isTextual()
        ? TextNode.valueOf(
            node.textValue().substring(0, at)
                + insert.textValue()
                + node.textValue().substring(end))
        : slice(node, 0, at)
            .addAll(((ArrayNode) insert).deepCopy())
            .addAll(slice(node, end, length));
  }
}
