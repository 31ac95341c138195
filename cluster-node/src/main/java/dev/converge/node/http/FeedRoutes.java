package dev.converge.node.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.Scopes;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.FinalEvent;
import dev.converge.pekko.FinalFeed.FeedErasure;
import dev.converge.pekko.FinalFeed.FeedEvent;
import dev.converge.pekko.FinalFeed.Page;
import dev.converge.pekko.ReplicaNames;
import dev.converge.pekko.feed.FeedCursor;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;

/**
 * {@code GET /v1/feed}: all final events of all entities, in one order that never changes; page by
 * page, or, for {@code Accept: text/event-stream}, as they become final.
 *
 * <p>{@code from} is a cursor: that of an event, {@code start}, or {@code end} for what is final
 * from now on. An event's id in the stream is its cursor, so {@code Last-Event-ID} resumes it.
 */
final class FeedRoutes {
  private static final int MAX_PAGE = 5_000;
  private static final int STREAM_PAGE = 200;
  private static final CompletionStage<Void> READY = CompletableFuture.completedFuture(null);

  private final FeedHost feed;
  private final HostedTypes types;
  private final EntityJson json;

  FeedRoutes(FeedHost feed, HostedTypes types, ReplicaNames names) {
    this.feed = feed;
    this.types = types;
    this.json = new EntityJson(names);
  }

  void addTo(Router router) {
    router.add("GET", "/v1/feed", Access.READ, this::get);
  }

  private CompletionStage<HttpResponse> get(Call call) {
    call.onlyQuery("from", "limit", "type");
    int limit = call.number("limit", 1_000, 1, MAX_PAGE);
    Optional<String> type = Optional.ofNullable(call.query().get("type"));
    type.filter(name -> types.find(name).isEmpty())
        .ifPresent(
            name -> {
              throw Problem.badParameter("type", "there is no entity type '" + name + "' here");
            });
    Scopes scopes = call.who().scopes();
    Predicate<EntityKey> shown =
        entity ->
            type.map(entity.type()::equals).orElse(true)
                && scopes.hasEntity(entity.type(), entity.id());
    return begin(call)
        .thenCompose(
            from ->
                EventStream.isWanted(call)
                    ? checked(from).thenApply(there -> stream(call, from, shown))
                    : feed.page(from, limit).thenApply(page -> Answers.json(shown(page, shown))));
  }

  /**
   * Fails the request up front if the cursor's events are gone; after an error in the stream a
   * browser would retry for ever.
   */
  private CompletionStage<?> checked(FeedCursor from) {
    return feed.page(from, 1)
        .handle(
            (page, error) -> {
              if (error != null && Problem.of(error).is(ProblemType.GONE)) {
                throw Problem.of(error);
              }
              return from;
            });
  }

  private CompletionStage<FeedCursor> begin(Call call) {
    String last = EventStream.lastSeen(call);
    String from = last.isEmpty() ? call.query("from", "start") : last;
    if (from.equals("end")) {
      return feed.end();
    }
    try {
      return CompletableFuture.completedFuture(FeedCursor.parse(from));
    } catch (IllegalArgumentException e) {
      throw Problem.badParameter(
          "from",
          "'from' is start, end, or the cursor of an event of this feed: " + e.getMessage());
    }
  }

  private ObjectNode shown(Page page, Predicate<EntityKey> only) {
    ObjectNode node = Json.object();
    ArrayNode events = node.putArray("events");
    shownEvents(page, only).forEach(event -> events.add(event.json()));
    node.put("next", page.next().text()).put("end", page.atEnd());
    return page.truncated() ? node.put("truncated", true) : node;
  }

  private List<EventStream.Event> shownEvents(Page page, Predicate<EntityKey> only) {
    List<EventStream.Event> shown = new ArrayList<>();
    Iterator<FeedErasure> erasures = page.erasures().iterator();
    FeedErasure erasure = erasures.hasNext() ? erasures.next() : null;
    for (int i = 0; i <= page.events().size(); i++) {
      while (erasure != null && erasure.before() == i) {
        if (only.test(erasure.entity())) {
          shown.add(new EventStream.Event(erasure.cursor().text(), json.feed(erasure)));
        }
        erasure = erasures.hasNext() ? erasures.next() : null;
      }
      if (i == page.events().size()) {
        break;
      }
      FeedEvent one = page.events().get(i);
      String type = one.event().type();
      if (only.test(new EntityKey(type, one.event().id()))) {
        String cursor = one.cursor().text();
        types
            .find(type)
            .ifPresent(
                hosted ->
                    shown.add(new EventStream.Event(cursor, shown(hosted, cursor, one.event()))));
      }
    }
    return shown;
  }

  @SuppressWarnings("unchecked") // the event is of that type
  private <E> ObjectNode shown(HostedType<?, E, ?> type, String cursor, FinalEvent<?> event) {
    return json.feed(type, cursor, (FinalEvent<E>) event);
  }

  /** A stream's position in the feed. */
  private record Place(FeedCursor cursor, CompletionStage<Void> more) {}

  private HttpResponse stream(Call call, FeedCursor from, Predicate<EntityKey> only) {
    Source<EventStream.Event, NotUsed> events =
        Source.unfoldAsync(new Place(from, READY), place -> next(place, only))
            .mapConcat(page -> page);
    // Or else a connection that breaks before the first event begins at another end.
    return EventStream.each(
        call,
        call.query("from", "").equals("end")
            ? events.prepend(Source.single(EventStream.Event.place(from.text())))
            : events);
  }

  /** Fetches the next page, only after the client has consumed the previous one. */
  private CompletionStage<Optional<Pair<Place, List<EventStream.Event>>>> next(
      Place place, Predicate<EntityKey> only) {
    return place
        .more()
        .thenCompose(
            more -> {
              CompletionStage<Void> moved = feed.moved();
              return feed.page(place.cursor(), STREAM_PAGE)
                  .thenApply(
                      page ->
                          Optional.of(
                              Pair.create(
                                  new Place(page.next(), page.atEnd() ? moved : READY),
                                  streamed(place.cursor(), page, only))));
            });
  }

  /**
   * Returns a page's events, and its end position even if none is shown, so that a reconnect
   * resumes there.
   */
  private List<EventStream.Event> streamed(FeedCursor from, Page page, Predicate<EntityKey> only) {
    List<EventStream.Event> shown = shownEvents(page, only);
    String last = shown.isEmpty() ? from.text() : shown.get(shown.size() - 1).id();
    String next = page.next().text();
    if (!next.equals(last)) {
      shown.add(EventStream.Event.place(next));
    }
    return shown;
  }
}
