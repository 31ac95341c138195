package dev.converge.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.TreeMap;

/**
 * An entity as a node has shown it. Immutable by agreement: nobody writes into the state.
 *
 * @param type its type
 * @param id its id
 * @param state the JSON form of its state
 * @param version how many events of each replica are in it
 * @param isFinal whether no event can come any more that is ordered before one of these
 * @param context names just what is shown here, for {@link EntityClient#runAsOf}; opaque
 */
public record Entity(
    String type,
    String id,
    JsonNode state,
    Map<String, Long> version,
    boolean isFinal,
    String context) {
  public Entity {
    version = Map.copyOf(version);
  }

  /** Creates an entity that did not come from a node. */
  public Entity(
      String type, String id, JsonNode state, Map<String, Long> version, boolean isFinal) {
    this(type, id, state, version, isFinal, "");
  }

  /** Parses an entity from a subscription event. */
  static Entity of(JsonNode node) {
    return of(node, node.path("context").asText(""));
  }

  static Entity of(Request.Answer answer) {
    return of(answer.body(), answer.context());
  }

  private static Entity of(JsonNode node, String context) {
    Map<String, Long> version = new TreeMap<>();
    node.path("version").properties().forEach(e -> version.put(e.getKey(), e.getValue().asLong()));
    return new Entity(
        node.path("type").asText(),
        node.path("id").asText(),
        node.path("state"),
        version,
        node.path("final").asBoolean(),
        context);
  }
}
