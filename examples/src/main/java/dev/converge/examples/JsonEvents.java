package dev.converge.examples;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.pekko.persistence.typed.EventAdapter;
import org.apache.pekko.persistence.typed.EventSeq;

/**
 * Stores the events of a persistent actor as JSON strings, so that the actor system needs no custom
 * serializer. Thread-safe.
 *
 * @param <E> the event type, which Jackson must be able to serialize and deserialize
 */
public final class JsonEvents<E> extends EventAdapter<E, String> {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Class<E> type;

  public JsonEvents(Class<E> type) {
    this.type = type;
  }

  @Override
  public String toJournal(E event) {
    try {
      return JSON.writerFor(type).writeValueAsString(event);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("cannot serialize the event as JSON: " + event, e);
    }
  }

  @Override
  public String manifest(E event) {
    return "";
  }

  @Override
  public EventSeq<E> fromJournal(String text, String manifest) {
    return EventSeq.single(read(text));
  }

  /** Parses the output of {@link #toJournal}. */
  public E read(String text) {
    try {
      return JSON.readValue(text, type);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(
          "invalid JSON for " + type.getSimpleName() + ": " + text, e);
    }
  }
}
