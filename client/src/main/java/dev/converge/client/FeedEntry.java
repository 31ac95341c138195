package dev.converge.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.Optional;

/** An entry of the feed with its state: an event, or one of the first states. */
public final class FeedEntry {
  private final JsonNode json;

  FeedEntry(JsonNode json) {
    this.json = json;
  }

  /**
   * Returns the entry's cursor, entity and event. A first state has the decision {@code state}, no
   * effect, a JSON null as its event, and no replica or sequence number.
   */
  public FeedEvent event() {
    return FeedEvent.of(json);
  }

  /** Returns whether this is the state with which a reader from {@code states} begins an entity. */
  public boolean isFirstState() {
    return json.path("decision").asText().equals("state");
  }

  /**
   * Returns a first state, or the state after the event if the query {@linkplain
   * FeedQuery#withStates asks for it}. Erasures and unreadable entries have none.
   */
  public Optional<JsonNode> state() {
    return Optional.ofNullable(json.get("state"));
  }

  /**
   * Returns the {@linkplain #state() state} as an instance of a class.
   *
   * @throws IllegalArgumentException if it does not fit the class; see {@link JsonMapping}
   */
  public <T> Optional<T> state(Class<T> as) {
    return state(as, JsonMapping.DEFAULT);
  }

  /** Works like {@link #state(Class)}, for a type with Jackson modules. */
  public <T> Optional<T> state(Class<T> as, JsonMapping mapping) {
    return state()
        .map(it -> mapping.read("the state of '" + json.path("id").asText() + "'", it, as));
  }

  /** Returns the name of the event's all-or-nothing batch, if it is in one. */
  public Optional<String> batch() {
    return Optional.ofNullable(json.path("batch").textValue());
  }

  /**
   * Returns the user for whom the caller wrote, if it {@linkplain ConvergeClient#onBehalfOf named
   * one}.
   */
  public Optional<String> onBehalfOf() {
    return Optional.ofNullable(json.path("onBehalfOf").textValue());
  }

  /** Returns when a device made the write. It is the device's claim, and no node verifies it. */
  public Optional<Instant> deviceTime() {
    return Optional.ofNullable(json.path("deviceTime").textValue()).map(Instant::parse);
  }

  /** Returns the entry as the node sent it. */
  public JsonNode json() {
    return json;
  }
}
