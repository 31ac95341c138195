package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.node.entity.HostedType;
import dev.converge.node.http.EventStream;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.json.Json;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.FinalEvent;
import dev.converge.pekko.FinalFeed.FeedEvent;
import dev.converge.pekko.FinalFeed.Result;
import dev.converge.pekko.FinalFeed.Unreadable;
import dev.converge.pekko.FirstStates;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.feed.FeedPlace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Renders a page of the feed as one sequence. Erasures, unreadable events and first states are
 * entries like the others, so that every client sees them, in pages and in streams. Entries are
 * rendered on demand, because a page may end early.
 */
final class FeedEntries {
  private final HostedTypes types;
  private final EntityJson json;

  /** An entry whose event is a part of the named batch. */
  record InBatch(String batch, Supplier<EventStream.Event> entry)
      implements Supplier<EventStream.Event> {
    @Override
    public EventStream.Event get() {
      return entry.get();
    }
  }

  FeedEntries(HostedTypes types, EntityJson json) {
    this.types = types;
    this.json = json;
  }

  /**
   * Returns the entries in the order of the feed, each with its cursor as the id.
   *
   * @param states the state after each event, or none
   */
  List<Supplier<EventStream.Event>> of(Result result, List<Object> states) {
    Map<FeedPlace, Supplier<EventStream.Event>> entries = new TreeMap<>();
    List<FeedEvent> events = result.page().events();
    for (int i = 0; i < events.size(); i++) {
      FeedEvent one = events.get(i);
      Object state = states.isEmpty() ? null : states.get(i);
      put(entries, one.cursor(), () -> event(one, state));
      one.batch()
          .ifPresent(name ->
              entries.computeIfPresent(place(one.cursor()), (_, it) -> new InBatch(name, it)));
    }
    result.page().erasures().forEach(one -> put(entries, one.cursor(), () -> json.feed(one)));
    result.unreadable().forEach(one -> put(entries, one.cursor(), () -> unreadable(one)));
    return new ArrayList<>(entries.values());
  }

  /** Returns the entries of first states, each with its cursor as the id. */
  List<Supplier<EventStream.Event>> of(FirstStates states) {
    List<Supplier<EventStream.Event>> entries = new ArrayList<>();
    for (FirstStates.Entry one : states.entries()) {
      entries.add(() -> new EventStream.Event(one.cursor(), firstState(one)));
    }
    return entries;
  }

  private static void put(
      Map<FeedPlace, Supplier<EventStream.Event>> entries,
      FeedCursor cursor,
      Supplier<ObjectNode> entry) {
    entries.put(place(cursor), () -> new EventStream.Event(cursor.text(), entry.get()));
  }

  private static FeedPlace place(FeedCursor cursor) {
    return Objects.requireNonNull(cursor.last(), "a feed entry must not have the start cursor");
  }

  private ObjectNode event(FeedEvent one, @Nullable Object state) {
    FinalEvent<?> event = one.event();
    try {
      HostedType<?, ?, ?> type = types.named(event.type());
      ObjectNode node = event(type, one.cursor().text(), event);
      if (state != null) {
        node.set("state", state(type, state));
      }
      return node;
    } catch (UserCodeException e) {
      EntityKey entity = new EntityKey(event.type(), event.id());
      String reason = String.valueOf(e.getMessage());
      return unreadable(new Unreadable(one.cursor(), entity, event.dot(), reason));
    }
  }

  @SuppressWarnings("unchecked") // the event is of that type
  private <E> ObjectNode event(HostedType<?, E, ?> type, String cursor, FinalEvent<?> event) {
    return json.feed(type, cursor, (FinalEvent<E>) event);
  }

  @SuppressWarnings("unchecked") // the state is of that type
  private static <S> JsonNode state(HostedType<?, ?, S> type, Object state) {
    return type.state((S) state);
  }

  private ObjectNode firstState(FirstStates.Entry one) {
    ObjectNode node = named(one.cursor(), one.entity()).put("time", one.time().toString());
    node.putNull("event").put("hasEffect", false);
    // Clients that were generated from the OpenAPI file require a dot in every entry.
    node.putObject("dot").put("replica", "").put("seq", 0);
    Object state = one.state();
    if (state == null) {
      return node.put("decision", "unreadable").put("reason", String.valueOf(one.unreadable()));
    }
    try {
      node.set("state", state(types.named(one.entity().type()), state));
    } catch (UserCodeException e) {
      return node.put("decision", "unreadable").put("reason", String.valueOf(e.getMessage()));
    }
    node.set("version", json.version(one.version()));
    return node.put("decision", "state").putNull("reason");
  }

  private ObjectNode unreadable(Unreadable one) {
    ObjectNode node = named(one.cursor().text(), one.entity());
    node.set("dot", json.dot(one.dot()));
    node.put("time", place(one.cursor()).time().toString());
    node.putNull("event");
    return node.put("decision", "unreadable").put("reason", one.reason());
  }

  private static ObjectNode named(String cursor, EntityKey entity) {
    return Json.object().put("cursor", cursor).put("type", entity.type()).put("id", entity.id());
  }
}
