package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.internal.query.JsonOrder;
import dev.converge.edge.protocol.internal.CanonicalJson;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** A condition of a query, in a form from which an index can tell which keys to read. */
sealed interface Condition {
  boolean matches(JsonNode value);

  /**
   * The value at a path is one of {@code values}.
   *
   * @param texts the canonical JSON of the values
   */
  record OneOf(String path, List<JsonNode> values, Set<String> texts) implements Condition {
    @Override
    public boolean matches(JsonNode value) {
      JsonNode found = JsonOrder.find(value, path);
      return !found.isMissingNode() && texts.contains(CanonicalJson.text(found));
    }
  }

  /** The value at a path is of the same kind as {@code bound}, and beyond it. */
  record Bound(String path, JsonNode bound, boolean isLower, boolean isInclusive)
      implements Condition {
    @Override
    public boolean matches(JsonNode value) {
      JsonNode found = JsonOrder.at(value, path);
      if (JsonOrder.kind(found) != JsonOrder.kind(bound)) {
        return false;
      }
      int order = JsonOrder.compare(found, bound);
      return order == 0 ? isInclusive : (order > 0) == isLower;
    }
  }

  /**
   * The value at a path is an array that has {@code element}.
   *
   * @param text the canonical JSON of the element
   */
  record Contains(String path, JsonNode element, String text) implements Condition {
    @Override
    public boolean matches(JsonNode value) {
      JsonNode array = JsonOrder.at(value, path);
      for (int i = 0; array.isArray() && i < array.size(); i++) {
        if (CanonicalJson.text(array.get(i)).equals(text)) {
          return true;
        }
      }
      return false;
    }
  }

  /** A condition that no index can answer. */
  record Other(Predicate<JsonNode> test) implements Condition {
    @Override
    public boolean matches(JsonNode value) {
      return test.test(value);
    }
  }
}
