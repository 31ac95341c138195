package dev.converge.node.http.entity;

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
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.feed.FeedPlace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Renders a page of the feed as one sequence. Erasures and unreadable events are entries like the
 * others, so that every client sees them, in pages and in streams.
 */
final class FeedEntries {
  private final HostedTypes types;
  private final EntityJson json;

  FeedEntries(HostedTypes types, EntityJson json) {
    this.types = types;
    this.json = json;
  }

  /** Returns the entries in the order of the feed, each with its cursor as the id. */
  List<EventStream.Event> of(Result result) {
    Map<FeedPlace, EventStream.Event> entries = new TreeMap<>();
    result.page().events().forEach(one -> put(entries, one.cursor(), event(one)));
    result.page().erasures().forEach(one -> put(entries, one.cursor(), json.feed(one)));
    result.unreadable().forEach(one -> put(entries, one.cursor(), unreadable(one)));
    return new ArrayList<>(entries.values());
  }

  private static void put(
      Map<FeedPlace, EventStream.Event> entries, FeedCursor cursor, ObjectNode entry) {
    entries.put(place(cursor), new EventStream.Event(cursor.text(), entry));
  }

  private static FeedPlace place(FeedCursor cursor) {
    return Objects.requireNonNull(cursor.last(), "a feed entry must not have the start cursor");
  }

  private ObjectNode event(FeedEvent one) {
    FinalEvent<?> event = one.event();
    try {
      return event(types.named(event.type()), one.cursor().text(), event);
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

  private ObjectNode unreadable(Unreadable one) {
    ObjectNode node =
        Json.object()
            .put("cursor", one.cursor().text())
            .put("type", one.entity().type())
            .put("id", one.entity().id());
    node.set("dot", json.dot(one.dot()));
    node.put("time", place(one.cursor()).time().toString());
    node.putNull("event");
    return node.put("decision", "unreadable").put("reason", one.reason());
  }
}
