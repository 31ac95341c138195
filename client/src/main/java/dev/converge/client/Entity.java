package dev.converge.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.TreeMap;

/**
 * An entity as returned by a node. Callers must not modify {@code state}.
 *
 * @param type the entity type
 * @param id the entity id
 * @param state the state as JSON; a missing node after a write whose result the access rules do not
 *     let the caller read
 * @param version the version vector: the number of events from each replica that the state includes
 * @param isFinal whether all included events are final, so that no other event can be ordered
 *     before any of them
 * @param context an opaque token that identifies exactly this version, for {@link
 *     EntityClient#runAsOf}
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

  /**
   * Returns the state as an instance of a class, such as the entity type's state record.
   *
   * @throws IllegalArgumentException if it does not fit the class; see {@link JsonMapping}
   */
  public <T> T state(Class<T> as) {
    return state(as, JsonMapping.DEFAULT);
  }

  /** Works like {@link #state(Class)}, for a type with Jackson modules. */
  public <T> T state(Class<T> as, JsonMapping mapping) {
    return mapping.read("the state of '" + id + "'", state, as);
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
