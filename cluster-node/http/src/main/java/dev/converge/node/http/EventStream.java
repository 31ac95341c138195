package dev.converge.node.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.entity.internal.json.LazyJson;
import dev.converge.node.http.message.Body;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.message.MediaTypes;
import dev.converge.node.json.Json;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import scala.PartialFunction;

/**
 * A response of Server-Sent Events: a stream of documents without consecutive duplicates, and with
 * heartbeats while it is idle. If the source fails, the last event is named {@code problem} and
 * carries the error; the client then reconnects, as it does after any end.
 *
 * <p>An event's id is derived from its content. A client that reconnects to any node with {@code
 * Last-Event-ID} therefore receives the current state only if it has changed.
 */
public final class EventStream {

  /** The header that stops nginx from buffering the response. */
  private static final HttpHeader UNBUFFERED = new HttpHeader("X-Accel-Buffering", "no");

  /** The last event of a stream that a node ends; it tells the client to use another node. */
  public static final ByteString MOVING = ByteString.fromString("event: moving\ndata: {}\n\n");

  private static final ByteString HEARTBEAT = ByteString.fromString(":\n\n");
  private static final Duration HEARTBEAT_EVERY = Duration.ofSeconds(10);

  private EventStream() {}

  /**
   * One event.
   *
   * @param name its name; empty for most
   * @param id the value that a reconnecting client sends as {@code Last-Event-ID}
   * @param data its content; null if it only advances the client's position
   */
  public record Event(String name, String id, @Nullable LazyJson data) {
    public Event(String id, JsonNode json) {
      this("", id, LazyJson.of(json));
    }

    public @Nullable JsonNode json() {
      return data == null ? null : data.tree();
    }

    /** Returns an event without data, which clients do not show but resume from. */
    public static Event position(String id) {
      return new Event("", id, null);
    }

    public Event named(String other) {
      return new Event(other, id, data);
    }

    /** Encodes the event, in chunks if it is large. */
    private Source<ByteString, NotUsed> bytes(UnsentData unsent, boolean isNumbersAsText) {
      String head = (name.isEmpty() ? "" : "event: " + name + "\n") + "id: " + id + "\n";
      if (data == null) {
        return Source.single(ByteString.fromString(head + "\n"));
      }
      if (data.fits(LargeResponses.MAX_STRICT_CHARS)) {
        byte[] shown = Json.show(data.tree());
        String json = new String(isNumbersAsText ? NumbersAsText.converted(shown) : shown, UTF_8);
        return unsent.bytes(ByteString.fromString(head + "data: " + json + "\n\n"));
      }
      return Source.single(ByteString.fromString(head + "data: "))
          .concat(unsent.bytes(data, isNumbersAsText))
          .concat(Source.single(ByteString.fromString("\n\n")));
    }
  }

  /** Returns an event whose id is derived from the whole document. */
  public static Event event(JsonNode json) {
    return new Event(DocumentId.of(Json.show(json)), json);
  }

  /** Returns an event for a document of any size, with an id derived from all of it. */
  public static Event event(LazyJson json) {
    return new Event("", DocumentId.of(json, false).text(), json);
  }

  /** Returns whether the client wants events, where a path has a document too. */
  public static boolean isWanted(Call call) {
    return call.prefers("text/event-stream");
  }

  /** Returns the client's {@code Last-Event-ID}; empty if it sent none. */
  public static String lastSeen(Call call) {
    return call.header("Last-Event-ID").orElse("");
  }

  /** Streams {@code events}, skipping any that the client already has. */
  public static HttpResponse of(Call call, Source<Supplier<Event>, NotUsed> events) {
    AtomicReference<String> last = new AtomicReference<>(lastSeen(call));
    return selected(call, events, event -> !event.id().equals(last.getAndSet(event.id())));
  }

  /** Streams every one of {@code events}. */
  public static HttpResponse each(Call call, Source<Supplier<Event>, NotUsed> events) {
    return selected(call, events, _ -> true);
  }

  private static HttpResponse selected(
      Call call, Source<Supplier<Event>, NotUsed> events, Predicate<Event> isSent) {
    boolean isNumbersAsText = NumbersAsText.isWanted(call);
    return encoded(
        call,
        events,
        (next, unsent) -> {
          Event event = next.get();
          return isSent.test(event) ? event.bytes(unsent, isNumbersAsText) : Source.empty();
        });
  }

  /** Streams elements that are encoded in the caller's turn, and within its memory. */
  public static <T> HttpResponse encoded(
      Call call,
      Source<T, NotUsed> elements,
      BiFunction<T, UnsentData, Source<ByteString, NotUsed>> encode) {
    CallerShare share = call.share();
    UnsentData unsent = share.unsent();
    return bytes(
        elements
            // The client may leave while an element waits for its turn.
            .<Supplier<Source<ByteString, NotUsed>>>map(
                one -> () -> unsent.isClosed() ? Source.empty() : encode.apply(one, unsent))
            // A failure would otherwise overtake the element that is being encoded.
            .recover(
                PartialFunction.<Throwable, Supplier<Source<ByteString, NotUsed>>>fromFunction(
                    error -> () -> Source.single(problem(Problem.of(error)))))
            .mapAsync(1, share::compute)
            // Nor may a failure to encode interrupt the element that is being sent.
            .recover(
                PartialFunction.<Throwable, Source<ByteString, NotUsed>>fromFunction(
                    error -> Source.single(problem(Problem.of(error)))))
            .flatMapConcat(pieces -> pieces)
            .watchTermination((none, ended) -> {
              StreamEnd.then(ended, unsent::close);
              return none;
            }));
  }

  private static HttpResponse bytes(Source<ByteString, NotUsed> events) {
    return HttpResponse.create()
        .addHeader(new HttpHeader("Cache-Control", "no-cache"))
        .addHeader(UNBUFFERED)
        .withBody(
            Body.chunked(
                MediaTypes.EVENT_STREAM,
                events
                    .recover(
                        PartialFunction.<Throwable, ByteString>fromFunction(
                            error -> problem(Problem.of(error))))
                    .keepAlive(HEARTBEAT_EVERY, () -> HEARTBEAT)));
  }

  /** Returns whether a piece of a stream is the last of an event, or a heartbeat. */
  public static boolean endsEvent(ByteString piece) {
    int size = piece.size();
    return size > 1 && piece.apply(size - 1) == '\n' && piece.apply(size - 2) == '\n';
  }

  /** Returns whether a response is an event stream. */
  public static boolean isEventStream(HttpResponse response) {
    return response.body().type().equals(MediaTypes.EVENT_STREAM);
  }

  /** Passes a streaming response through a flow, and ends it when the flow ends. */
  public static HttpResponse through(
      HttpResponse stream, Flow<ByteString, ByteString, NotUsed> flow) {
    return stream.withBody(Body.chunked(MediaTypes.EVENT_STREAM, stream.body().bytes().via(flow)));
  }

  private static ByteString problem(Problem problem) {
    String json = new String(Json.write(problem.json()), UTF_8);
    return ByteString.fromString("event: problem\ndata: " + json + "\n\n");
  }
}
