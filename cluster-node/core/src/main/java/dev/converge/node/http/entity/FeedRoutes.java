package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.http.Access;
import dev.converge.node.http.Answers;
import dev.converge.node.http.Call;
import dev.converge.node.http.EventStream;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.Router;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.Scopes;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.FinalFeed.Page;
import dev.converge.pekko.FinalFeed.Result;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.pekko.ReplicaNames;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.partition.PartitionLayout;
import dev.converge.pekko.threads.Failures;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/feed}: all final events of all entities, in one order that never changes; page by
 * page, or, for {@code Accept: text/event-stream}, as they become final.
 *
 * <p>{@code from} is a cursor: that of an event, {@code start}, or {@code end} for what is final
 * from now on. An event's id in the stream is its cursor, so {@code Last-Event-ID} resumes it.
 * {@code partition} selects the feed of one partition, which has its own cursors.
 */
final class FeedRoutes {
  private static final int MAX_PAGE = 5_000;
  private static final int STREAM_PAGE = 200;
  private static final int ALL = -1;
  private static final CompletionStage<Void> READY = CompletableFuture.completedFuture(null);

  private final FeedHost feed;
  private final HostedTypes types;
  private final ReplicaNames names;
  private final FeedEntries entries;

  FeedRoutes(FeedHost feed, HostedTypes types, ReplicaNames names) {
    this.feed = feed;
    this.types = types;
    this.names = names;
    this.entries = new FeedEntries(types, new EntityJson(names));
  }

  void addTo(Router router) {
    router.add("GET", "/v1/feed", Access.READ, this::get);
  }

  private CompletionStage<HttpResponse> get(Call call) {
    call.onlyQuery("from", "limit", "type", "partition");
    int partition = call.number("partition", ALL, 0, PartitionLayout.MAX_COUNT - 1);
    return (partition == ALL ? this : of(partition)).serve(call);
  }

  private FeedRoutes of(int partition) {
    try {
      return new FeedRoutes(feed.partition(partition), types, names);
    } catch (IllegalArgumentException e) {
      throw Problem.badParameter("partition", String.valueOf(e.getMessage()));
    }
  }

  private CompletionStage<HttpResponse> serve(Call call) {
    int limit = call.number("limit", 1_000, 1, MAX_PAGE);
    Optional<String> type = Optional.ofNullable(call.query().get("type"));
    Scopes scopes = call.who().scopes();
    // A type that this node lacks is wanted: another node may serve it.
    Predicate<EntityKey> wanted =
        entity ->
            type.map(entity.type()::equals).orElse(true)
                && (types.find(entity.type()).isPresent() || !feed.isHosted(entity.type()))
                && scopes.hasEntity(entity.type(), entity.id());
    CompletionStage<FeedCursor> begin = begin(call);
    return type.map(this::requireKnown)
        .orElse(READY)
        .thenCompose(known -> begin)
        .thenCompose(
            from ->
                EventStream.isWanted(call)
                    ? checked(from).thenApply(there -> stream(call, from, wanted))
                    : feed.read(from, limit, wanted).thenCompose(this::page));
  }

  private CompletionStage<Void> requireKnown(String type) {
    if (types.find(type).isPresent()) {
      return READY;
    }
    return feed.isOnlyElsewhere(type)
        .thenAccept(
            isElsewhere -> {
              if (!isElsewhere) {
                throw Problem.badParameter("type", "entity type '" + type + "' not found");
              }
            });
  }

  /**
   * Fails the request up front if the cursor's events are gone, because after an error in the
   * stream a browser would retry for ever, or if a partition is unavailable.
   */
  private CompletionStage<?> checked(FeedCursor from) {
    return feed.read(from, 1, entity -> false)
        .handle(
            (page, error) -> {
              if (error != null
                  && (Problem.of(error).is(ProblemType.GONE)
                      || Failures.cause(error) instanceof PartitionUnavailableException)) {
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
      return CompletableFuture.completedFuture(feed.cursor(from));
    } catch (IllegalArgumentException e) {
      throw Problem.badParameter(
          "from", "'from' must be start, end, or a cursor from this feed: " + e.getMessage());
    }
  }

  private CompletionStage<HttpResponse> page(Result result) {
    Page page = result.page();
    ObjectNode node = Json.object();
    ArrayNode events = node.putArray("events");
    entries.of(result).forEach(entry -> events.add(entry.json()));
    node.put("next", page.next().text()).put("end", page.atEnd());
    if (page.truncated()) {
      node.put("truncated", true);
    }
    if (result.blocked() != null) {
      node.setAll(blocked(result.blocked()));
    } else if (page.atEnd()) {
      return feed.heldBackBy()
          .thenApply(
              nodes -> Answers.json(nodes.isEmpty() ? node : node.setAll(heldBackBy(nodes))));
    }
    return CompletableFuture.completedFuture(Answers.json(node));
  }

  private ObjectNode blocked(String why) {
    return heldBackBy(List.of(feed.self())).put("blocked", why);
  }

  private ObjectNode heldBackBy(List<ReplicaId> nodes) {
    return Json.object().set("heldBackBy", Json.tree(nodes.stream().map(names::display).toList()));
  }

  /**
   * A stream's position in the feed.
   *
   * @param truncated and {@code blocked} are those of the last page, so that notices do not repeat
   */
  private record Place(
      FeedCursor cursor, CompletionStage<Void> more, boolean truncated, @Nullable String blocked) {}

  private HttpResponse stream(Call call, FeedCursor from, Predicate<EntityKey> wanted) {
    Source<Supplier<EventStream.Event>, NotUsed> events =
        Source.unfoldAsync(
                new Place(from, READY, false, null),
                place ->
                    place
                        .more()
                        .thenCompose(more -> call.allowance().scan(() -> next(place, wanted))))
            .mapConcat(page -> page)
            .map(event -> () -> event);
    // Or else a connection that breaks before the first event begins at another end.
    return EventStream.each(
        call,
        call.query("from", "").equals("end")
            ? events.prepend(
                Source.<Supplier<EventStream.Event>>single(
                    () -> EventStream.Event.place(from.text())))
            : events);
  }

  /** Fetches the next page, only after the client has consumed the previous one. */
  private CompletionStage<Optional<Pair<Place, List<EventStream.Event>>>> next(
      Place place, Predicate<EntityKey> wanted) {
    CompletionStage<Void> moved = feed.moved();
    return feed.read(place.cursor(), STREAM_PAGE, wanted)
        .thenApply(
            result -> {
              Page page = result.page();
              Place next =
                  new Place(
                      page.next(),
                      page.atEnd() ? moved : READY,
                      page.truncated(),
                      result.blocked());
              return Optional.of(Pair.create(next, streamed(place, result)));
            });
  }

  /**
   * Returns a page's entries and notices, and its end position even if it has no entry, so that a
   * reconnect resumes there.
   */
  private List<EventStream.Event> streamed(Place from, Result result) {
    List<EventStream.Event> shown = entries.of(result);
    String begin = from.cursor().text();
    String last = shown.isEmpty() ? begin : shown.get(shown.size() - 1).id();
    String next = result.page().next().text();
    if (!next.equals(last)) {
      shown.add(EventStream.Event.place(next));
    }
    if (result.page().truncated() && !from.truncated()) {
      shown.add(0, new EventStream.Event(begin, Json.object()).named("truncated"));
    }
    String blocked = result.blocked();
    if (blocked != null && !blocked.equals(from.blocked())) {
      shown.add(new EventStream.Event(next, blocked(blocked)).named("blocked"));
    }
    return shown;
  }
}
