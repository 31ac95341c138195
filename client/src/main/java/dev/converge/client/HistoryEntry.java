package dev.converge.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.Optional;

/** An event of an entity's history. Immutable. */
public final class HistoryEntry {
  private final String id;
  private final JsonNode json;

  HistoryEntry(String id, JsonNode json) {
    this.id = id;
    this.json = json;
  }

  /**
   * Returns the event, or its replacement if the resolver replaced it, as an instance of a class,
   * such as the entity type's sealed event interface.
   *
   * @throws IllegalArgumentException if it does not fit the class; see {@link JsonMapping}
   */
  public <T> T event(Class<T> as) {
    return event(as, JsonMapping.DEFAULT);
  }

  /** Works like {@link #event(Class)}, for a type with Jackson modules. */
  public <T> T event(Class<T> as, JsonMapping mapping) {
    String field = json.hasNonNull("replacement") ? "replacement" : "event";
    return mapping.read("an event of '" + id + "'", json.path(field), as);
  }

  /** Returns when a node accepted the event's command. */
  public Instant time() {
    String hybrid = json.path("time").asText();
    return Instant.ofEpochMilli(Long.parseLong(hybrid.substring(0, hybrid.indexOf('.'))));
  }

  /** Returns the name of the caller that sent the command, if it is known. */
  public Optional<String> by() {
    return Optional.ofNullable(json.path("by").textValue());
  }

  /** Returns {@code applied}, {@code discarded}, {@code replaced} or {@code escalated}. */
  public String decision() {
    return json.path("decision").asText();
  }

  /** Returns whether the event duplicates an earlier request, and therefore has no effect. */
  public boolean isDuplicate() {
    return json.hasNonNull("duplicateOf");
  }

  /** Returns whether the event's position and decision can no longer change. */
  public boolean isFinal() {
    return json.path("final").asBoolean();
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

  /**
   * Returns the entity's state after the event, if the entry is from {@link
   * EntityClient#eventsWithStates}. Callers must not modify it.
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
    return state().map(it -> mapping.read("a state of '" + id + "'", it, as));
  }

  /** Returns the entry as the node sent it. Callers must not modify it. */
  public JsonNode json() {
    return json;
  }

  @Override
  public String toString() {
    return "HistoryEntry" + json;
  }
}
