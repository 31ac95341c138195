package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.EventStream;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.Responses;
import dev.converge.node.http.Router;
import dev.converge.node.http.entity.FeedPages.Page;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.Scopes;
import dev.converge.pekko.EntityKey;
import dev.converge.pekko.FirstStates;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.pekko.ReplicaNames;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.threads.Failures;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/feed}: all final events of all entities, in one order that never changes; page by
 * page, or, for {@code Accept: text/event-stream}, as they become final.
 *
 * <p>{@code from} is a cursor: that of an entry, {@code start}, {@code oldest} for the events that
 * compaction has left, {@code end} for what is final from now on, or {@code states} for each
 * entity's state and then the later events. An event's id in the stream is its cursor, so {@code
 * Last-Event-ID} resumes it. {@code partition} selects the feed of one partition, which has its own
 * cursors.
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
    call.onlyQuery("from", "limit", "type", "partition", "states");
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
    FeedPages pages = new FeedPages(feed, entries, type.orElse(""), wanted, withStates(call));
    CompletionStage<String> begin = begin(call);
    return type.map(this::requireKnown)
        .orElse(READY)
        .thenCompose(_ -> begin)
        .thenCompose(from ->
            EventStream.isWanted(call)
                ? checked(pages, from).thenApply(_ -> stream(call, from, pages))
                : pages.read(from, limit).thenCompose(this::page));
  }

  private static boolean withStates(Call call) {
    String states = call.query("states", "false");
    if (!states.equals("true") && !states.equals("false")) {
      throw Problem.badParameter(
          "states", "query parameter 'states' must be true or false, not '" + states + "'");
    }
    return states.equals("true");
  }

  private CompletionStage<Void> requireKnown(String type) {
    if (types.find(type).isPresent()) {
      return READY;
    }
    return feed.isOnlyElsewhere(type)
        .thenAccept(isElsewhere -> {
          if (!isElsewhere) {
            throw Problem.badParameter("type", "entity type '" + type + "' not found");
          }
        });
  }

  /**
   * Fails the request up front if the cursor's events are gone, because after an error in the
   * stream a browser would retry for ever, or if a partition is unavailable.
   */
  private static CompletionStage<?> checked(FeedPages pages, String from) {
    return pages
        .probe(from)
        .handle((_, error) -> {
          if (error != null
              && (Problem.of(error).is(ProblemType.GONE)
                  || Failures.cause(error) instanceof PartitionUnavailableException)) {
            throw Problem.of(error);
          }
          return from;
        });
  }

  private CompletionStage<String> begin(Call call) {
    String last = EventStream.lastSeen(call);
    String from = last.isEmpty() ? call.query("from", "start") : last;
    if (from.equals("end")) {
      return feed.end().thenApply(FeedCursor::text);
    }
    try {
      return CompletableFuture.completedFuture(
          FirstStates.isCursor(from) ? from : feed.cursor(from).text());
    } catch (IllegalArgumentException e) {
      throw FeedPages.badCursor(e);
    }
  }

  private CompletionStage<HttpResponse> page(Page page) {
    ObjectNode node = Json.object();
    ArrayNode events = node.putArray("events");
    page.entries().forEach(entry -> events.add(entry.json()));
    node.put("next", page.next()).put("end", page.atEnd());
    if (page.truncated()) {
      node.put("truncated", true);
    }
    String blocked = page.blocked();
    if (blocked != null) {
      node.setAll(blocked(blocked));
    } else if (page.atEnd()) {
      return feed.heldBackBy()
          .thenApply(
              nodes -> Responses.json(nodes.isEmpty() ? node : node.setAll(heldBackBy(nodes))));
    }
    return CompletableFuture.completedFuture(Responses.json(node));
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
  private record Position(
      String cursor, CompletionStage<Void> more, boolean truncated, @Nullable String blocked) {}

  private HttpResponse stream(Call call, String from, FeedPages pages) {
    Source<Supplier<EventStream.Event>, NotUsed> events =
        Source.unfoldAsync(
                new Position(from, READY, false, null),
                position ->
                    position
                        .more()
                        .thenCompose(_ -> call.share().scan(() -> next(position, pages))))
            .mapConcat(page -> page)
            .map(event -> () -> event);
    // Otherwise a client that reconnects before the first event would resume at a later end.
    return EventStream.each(
        call,
        call.query("from", "").equals("end")
            ? events.prepend(
                Source.<Supplier<EventStream.Event>>single(() -> EventStream.Event.position(from)))
            : events);
  }

  /** Fetches the next page, only after the client has consumed the previous one. */
  private CompletionStage<Optional<Pair<Position, List<EventStream.Event>>>> next(
      Position position, FeedPages pages) {
    CompletionStage<Void> moved = feed.moved();
    return pages
        .read(position.cursor(), STREAM_PAGE)
        .thenApply(page -> {
          Position next =
              new Position(
                  page.next(), page.atEnd() ? moved : READY, page.truncated(), page.blocked());
          return Optional.of(Pair.create(next, streamed(position, page)));
        });
  }

  /**
   * Returns a page's entries and notices, and its end position even if it has no entry, so that a
   * reconnect resumes there.
   */
  private List<EventStream.Event> streamed(Position from, Page page) {
    List<EventStream.Event> shown = new ArrayList<>(page.entries());
    String begin = from.cursor();
    String last = shown.isEmpty() ? begin : shown.getLast().id();
    String next = page.next();
    if (!next.equals(last)) {
      shown.add(EventStream.Event.position(next));
    }
    if (page.truncated() && !from.truncated()) {
      shown.add(0, new EventStream.Event(begin, Json.object()).named("truncated"));
    }
    String blocked = page.blocked();
    if (blocked != null && !blocked.equals(from.blocked())) {
      shown.add(new EventStream.Event(next, blocked(blocked)).named("blocked"));
    }
    return shown;
  }
}
