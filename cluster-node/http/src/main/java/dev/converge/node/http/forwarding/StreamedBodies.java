package dev.converge.node.http.forwarding;

import dev.converge.node.http.StreamEnd;
import dev.converge.node.http.listener.HttpListener;
import dev.converge.node.http.message.Body;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.replica.remote.Empty;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
import dev.converge.replica.threads.ScalaStages;
import dev.converge.replica.threads.Scheduler;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.scaladsl.Flow;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import scala.collection.immutable.Seq;

/**
 * The streamed bodies of forwarded responses. The receiving worker pulls one piece at a time, as
 * fast as its client reads, so that neither worker holds a whole body. Thread-safe.
 */
public final class StreamedBodies {
  private static final int PIECE = 128 << 10;

  /** Bounds the memory of bodies whose clients have stopped reading; see {@link #evict}. */
  private static final int MAX_OPEN = 256;

  /** The HTTP server closes an idle connection after the same time. */
  private static final Duration IDLE = Duration.ofSeconds(150);

  private static final Duration UNREAD = Duration.ofSeconds(5);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Takes the id of a body, and returns its next piece. */
  private static final Service<String, byte[]> NEXT =
      Service.of("http-body/1", Delivery.ONCE, Wire.REST_STRING, Wire.REST).withTimeout(TIMEOUT);

  private static final Service<String, Empty> CANCEL =
      Service.of("http-body-cancel/1", Delivery.ONCE, Wire.REST_STRING, Wire.EMPTY)
          .withTimeout(TIMEOUT);

  private final Region region;
  private final Materializer materializer;

  /** Least recently read first. Guarded by this. */
  private final Map<String, Open> open = new LinkedHashMap<>();

  private record Open(SinkQueueWithCancel<ByteString> pieces, String caller, long readAt) {}

  public StreamedBodies(Region region, ActorSystem<?> system) {
    this.region = region;
    this.materializer = HttpListener.materializer(system.classicSystem());
    NEXT.serve(region, (_, id) -> next(id));
    CANCEL.serve(region, (_, id) -> cancel(id));
    system.scheduler().scheduleAtFixedRate(IDLE, IDLE, this::evict, system.executionContext());
  }

  /** Returns a response with its whole body if that is in memory, or with the first piece. */
  CompletionStage<ResponseEnvelope> begin(HttpResponse response, String caller) {
    if (response.body() instanceof Body.Strict whole) {
      return CompletableFuture.completedFuture(ResponseEnvelope.of(response, whole.data(), "", ""));
    }
    String id = UUID.randomUUID().toString();
    SinkQueueWithCancel<ByteString> pieces =
        response
            .body()
            .bytes()
            .via(inPieces())
            .map(all -> all.foldLeft(ByteString.emptyByteString(), ByteString::concat))
            .runWith(
                Sink.<ByteString>queue().withAttributes(Attributes.inputBuffer(1, 1)),
                materializer);
    return pull(id, pieces, caller)
        .thenApply(first ->
            ResponseEnvelope.of(response, first, region.worker(), isLast(first) ? "" : id));
  }

  /** Groups bytes into pieces. Pekko 1 and 2 have this operator in common only in Scala's API. */
  @SuppressWarnings("unchecked") // Java cannot see that an operator of a flow returns a flow
  private static Flow<ByteString, Seq<ByteString>, NotUsed> inPieces() {
    return (Flow<ByteString, Seq<ByteString>, NotUsed>)
        Flow.<ByteString>apply().groupedWeighted(PIECE, bytes -> (long) bytes.size());
  }

  private static boolean isLast(byte[] piece) {
    return piece.length < PIECE;
  }

  private CompletionStage<byte[]> pull(
      String id, SinkQueueWithCancel<ByteString> pieces, String caller) {
    return ScalaStages.plain(pieces.pull())
        .thenApply(next -> {
          byte[] piece = next.orElse(ByteString.emptyByteString()).toArrayUnsafe();
          if (isLast(piece)) {
            pieces.cancel();
          } else {
            keep(id, new Open(pieces, caller, System.nanoTime()));
          }
          return piece;
        });
  }

  private synchronized void keep(String id, Open body) {
    open.put(id, body);
    evict();
  }

  private synchronized @Nullable Open take(String id) {
    return open.remove(id);
  }

  /** Drops idle bodies. Beyond the limit, the caller with the most bodies loses its idlest. */
  private synchronized void evict() {
    String greediest = open.size() > MAX_OPEN ? callerWithMost() : null;
    for (Iterator<Open> all = open.values().iterator(); all.hasNext(); ) {
      Open idlest = all.next();
      if (System.nanoTime() - idlest.readAt() >= IDLE.toNanos()
          || (open.size() > MAX_OPEN && idlest.caller().equals(greediest))) {
        all.remove();
        idlest.pieces().cancel();
      } else if (open.size() <= MAX_OPEN) {
        return;
      }
    }
  }

  private String callerWithMost() {
    Map<String, Integer> counts = new HashMap<>();
    open.values().forEach(body -> counts.merge(body.caller(), 1, Integer::sum));
    return Collections.max(counts.entrySet(), Map.Entry.comparingByValue()).getKey();
  }

  private CompletionStage<byte[]> next(String id) {
    Open body = take(id);
    return body == null
        ? CompletableFuture.failedFuture(
            new IllegalStateException("the response was dropped because it was not being read"))
        : pull(id, body.pieces(), body.caller());
  }

  private CompletionStage<Empty> cancel(String id) {
    Open body = take(id);
    if (body != null) {
      body.pieces().cancel();
    }
    return CompletableFuture.completedFuture(Empty.VALUE);
  }

  /** Returns the pieces that follow the first one of a response from another worker. */
  Source<ByteString, NotUsed> rest(ResponseEnvelope response) {
    String worker = response.worker();
    String id = response.rest();
    AtomicBoolean isStarted = new AtomicBoolean();
    // The body of a HEAD or of a 304 is never read.
    Scheduler.on(materializer.executionContext()::execute)
        .later(
            UNREAD,
            () -> {
              if (!isStarted.get()) {
                CANCEL.callWorker(region, worker, id);
              }
            });
    return Source.<Boolean, ByteString>unfoldAsync(
            false,
            isOver ->
                isOver
                    ? CompletableFuture.completedFuture(Optional.empty())
                    : NEXT.callWorker(region, worker, id).thenApply(StreamedBodies::step))
        .watchTermination((none, ended) -> {
          isStarted.set(true);
          StreamEnd.then(ended, () -> CANCEL.callWorker(region, worker, id));
          return none;
        });
  }

  private static Optional<Pair<Boolean, ByteString>> step(byte[] piece) {
    return Optional.of(Pair.create(isLast(piece), ByteString.fromArrayUnsafe(piece)));
  }
}
