package dev.converge.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A final event from the feed.
 *
 * @param cursor the cursor from which to resume after this event
 * @param type the entity type
 * @param id the entity id
 * @param replica the replica that wrote the event
 * @param sequence the event's sequence number among that replica's events for the entity
 * @param time the hybrid timestamp, as {@code millis.counter}
 * @param event the event as JSON, or its replacement if the resolver replaced it
 * @param decision {@code applied}, {@code discarded}, {@code replaced} or {@code escalated}; {@code
 *     erased} if the entity was erased, in which case consumers must delete their copies of its
 *     data; or {@code unreadable} if the node cannot deliver the event, in which case consumers
 *     should load the entity's state; or {@code state} for a {@linkplain FeedEntry first state}
 * @param isDuplicate whether the event duplicates an earlier request and therefore has no effect
 * @param hasEffect whether the event was applied to the entity's state. For an escalated event that
 *     is still unresolved, this depends on the type's conflict rules
 * @param by the name of the caller that sent the command, or null if unknown
 */
public record FeedEvent(
    String cursor,
    String type,
    String id,
    String replica,
    long sequence,
    String time,
    JsonNode event,
    String decision,
    boolean isDuplicate,
    boolean hasEffect,
    @Nullable String by) {
  static FeedEvent of(JsonNode node) {
    boolean isReplaced = node.hasNonNull("replacement");
    String decision = node.path("decision").asText();
    boolean isDuplicate = node.hasNonNull("duplicateOf");

    return new FeedEvent(
        node.path("cursor").asText(),
        node.path("type").asText(),
        node.path("id").asText(),
        node.path("dot").path("replica").asText(),
        node.path("dot").path("seq").asLong(),
        node.path("time").asText(),
        isReplaced ? node.path("replacement") : node.path("event"),
        decision,
        isDuplicate,
        node.path("hasEffect").asBoolean(),
        node.path("by").textValue());
  }

  /** Returns the event, if it has an effect on the entity's state. */
  public Optional<JsonNode> effect() {
    return hasEffect ? Optional.of(event) : Optional.empty();
  }

  /**
   * Returns the event as an instance of a class, such as the entity type's sealed event interface,
   * if it has an effect on the entity's state.
   *
   * @throws IllegalArgumentException if it does not fit the class; see {@link JsonMapping}
   */
  public <T> Optional<T> effect(Class<T> as) {
    return effect(as, JsonMapping.DEFAULT);
  }

  /** Works like {@link #effect(Class)}, for a type with Jackson modules. */
  public <T> Optional<T> effect(Class<T> as, JsonMapping mapping) {
    return effect().map(_ -> event(as, mapping));
  }

  /**
   * Returns the event as an instance of a class, whether or not it has an effect. Erasures,
   * unreadable entries and first states have no event.
   *
   * @throws IllegalArgumentException if it does not fit the class; see {@link JsonMapping}
   */
  public <T> T event(Class<T> as) {
    return event(as, JsonMapping.DEFAULT);
  }

  /** Works like {@link #event(Class)}, for a type with Jackson modules. */
  public <T> T event(Class<T> as, JsonMapping mapping) {
    return mapping.read("event " + replica + "#" + sequence + " of '" + id + "'", event, as);
  }
}
