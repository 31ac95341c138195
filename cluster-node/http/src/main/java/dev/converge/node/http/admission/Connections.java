package dev.converge.node.http.admission;

import dev.converge.node.http.Call;
import dev.converge.node.http.CallerShare;
import dev.converge.node.http.EventStream;
import dev.converge.node.http.Problem;
import dev.converge.node.http.Router;
import dev.converge.node.http.StreamEnd;
import dev.converge.node.http.Workload;
import dev.converge.node.http.auth.StreamWatch;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.message.WebSocket;
import dev.converge.node.metrics.HttpMetrics;
import dev.converge.node.security.access.Principal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;

/**
 * The open connections of a node, and the streams of changes among them. A stream keeps its
 * connection, so without a limit of their own streams would leave none to other requests.
 * Thread-safe.
 *
 * <p>A stream counts from when it begins, so streams that begin concurrently can exceed the limit
 * slightly.
 */
public final class Connections {
  /** The notice that tells a WebSocket client to move; event streams have their own. */
  private static final byte[] MOVING = "{\"moving\":true}".getBytes(StandardCharsets.UTF_8);

  private static final Duration WRITING = Duration.ofMillis(200);

  /** A caller with more connections in use does not get the last ones. */
  private static final int FEW = 16;

  private final ConnectionLimits limits;
  private final int fitting;
  private final HttpMetrics metrics;
  private final StreamWatch watch;
  private final AtomicInteger open = new AtomicInteger();
  private final AtomicInteger streams = new AtomicInteger();

  /** Devices have a limit of their own: these count towards no other. */
  private final AtomicInteger deviceStreams = new AtomicInteger();

  private final AtomicInteger deviceRequests = new AtomicInteger();

  /** The streams by caller name; anonymous callers are not included. */
  private final CallerCounts byName = new CallerCounts();

  /** The requests in progress, streams and sockets; the connections that are not idle. */
  private final CallerCounts inUse = new CallerCounts();

  private final ClosingMessage.Open openStreams = new ClosingMessage.Open();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** The time at which a stream last ended; 0 if none has. */
  private volatile long lastEnd;

  private volatile boolean isLeaving;
  private volatile boolean isEnding;

  /**
   * Creates the connection tracker.
   *
   * @param fitting how many connections fit the heap
   * @param watch ends streams whose callers have lost access
   */
  public Connections(ConnectionLimits limits, int fitting, HttpMetrics metrics, StreamWatch watch) {
    this.limits = limits;
    this.fitting = fitting;
    this.metrics = metrics;
    this.watch = watch;
  }

  /**
   * Accepts a WebSocket, which lasts until the node stops or its caller loses access.
   *
   * @throws Problem 429 if too many streams are open
   */
  public HttpResponse webSocket(Call call, Function<WebSocket, WebSocket.Listener> opened) {
    Principal who = call.who();
    checkStreams(who, call.share().caller());
    return accept(call, MOVING, true, more -> streamed(who, more), opened);
  }

  /** Accepts a device's WebSocket, which gets the message {@code closing} when the node stops. */
  public HttpResponse deviceSocket(
      Call call, byte[] closing, Function<WebSocket, WebSocket.Listener> opened) {
    return accept(call, closing, false, this::deviceStreamed, opened);
  }

  /** {@code hasCodes} is false for the sync protocol, which has its reasons in messages. */
  private HttpResponse accept(
      Call call,
      byte[] closing,
      boolean hasCodes,
      IntConsumer streamCount,
      Function<WebSocket, WebSocket.Listener> opened) {
    String caller = call.share().caller();
    IntConsumer count =
        more -> {
          opened(more);
          streamCount.accept(more);
          used(caller, more);
        };
    return HttpResponse.webSocket(socket -> {
      Runnable move =
          () -> {
            socket.send(() -> WebSocket.Message.of(true, closing));
            socket.close(
                hasCodes ? WebSocket.GOING_AWAY : WebSocket.NORMAL, "the node is stopping");
          };
      count.accept(1);
      Runnable unwatch =
          watch.watch(
              call.request(),
              call.who(),
              why -> socket.close(hasCodes ? WebSocket.POLICY : WebSocket.NORMAL, why));
      if (!openStreams.add(move)) {
        move.run();
      }
      socket
          .closed()
          .thenRun(() -> {
            openStreams.remove(move);
            unwatch.run();
            count.accept(-1);
          });
      return opened.apply(socket);
    });
  }

  int maxRequests() {
    return limits.inProgress();
  }

  int maxFinalWrites() {
    return Math.min(limits.inProgress(), fitting / 2);
  }

  /** Counts a caller's connections that are in use, or no longer if {@code more} is negative. */
  void used(String caller, int more) {
    inUse.add(caller, more);
  }

  /**
   * Returns the part of a limit that a caller may fill: the last twentieth is kept for others.
   * Public links, which anybody can call, leave half of it.
   */
  public int limitFor(String caller, int limit) {
    if (caller.equals(CallerShare.PUBLIC_LINKS)) {
      return limit - limit / 2;
    }
    return inUse.of(caller) > FEW ? limit - limit / 20 : limit;
  }

  /**
   * Keeps connections free for probes and for other callers. A caller with few in use is served:
   * refusing its request would free nothing, as its connection is open already.
   *
   * @throws Problem 429 if the caller may not use another
   */
  void checkHeap(String caller) {
    if (inUse.of(caller) > FEW) {
      checkRoom(caller);
    }
  }

  /** Works like {@link #checkHeap} for any caller, before a request that keeps its connection. */
  public void checkRoom(String caller) {
    int limit = limitFor(caller, fitting - FEW);
    if (inUse.total() > limit) {
      throw Problem.tooMany(
          limit
              + " connections are in use, the maximum for this node's heap; use another"
              + " node or increase the heap size");
    }
  }

  /** Returns whether the heap has no room for another connection. */
  public boolean isFull() {
    return open.get() >= fitting;
  }

  /** Counts a device's request, which may be a long poll, until it has its response. */
  public <T> CompletionStage<T> deviceRequest(CompletionStage<T> response) {
    deviceRequests.incrementAndGet();
    return response.whenComplete((_, _) -> deviceRequests.decrementAndGet());
  }

  int deviceRequests() {
    return deviceRequests.get();
  }

  /** Returns how many connections devices are holding. */
  public int devices() {
    return deviceStreams.get() + deviceRequests.get();
  }

  private void deviceStreamed(int more) {
    deviceStreams.addAndGet(more);
    countStream(more);
  }

  /**
   * Tracks a response, which may be an event stream.
   *
   * @throws Problem 429 if it is a stream and too many are open
   */
  public HttpResponse track(
      HttpRequest request,
      Router.Route route,
      Principal who,
      String caller,
      HttpResponse response) {
    if (EventStream.isEventStream(response)) {
      boolean isDevice = route.workload() == Workload.SYNC;
      if (!isDevice) {
        checkStreams(who, caller);
      }
      Flow<ByteString, ByteString, NotUsed> untilTheEnd =
          watch.whileAllowed(
              Flow.<ByteString>create()
                  .via(
                      new ClosingMessage<>(
                          openStreams, EventStream.MOVING, EventStream::endsEvent)),
              request,
              who);
      return EventStream.through(
          response,
          counted(
              untilTheEnd,
              more -> {
                used(caller, more);
                if (isDevice) {
                  deviceStreamed(more);
                } else {
                  streamed(who, more);
                }
              }));
    }
    return response;
  }

  /**
   * Asks the client to close its connection if few are left for others, or if the node is draining.
   */
  public HttpResponse released(HttpResponse response) {
    return isLeaving || open.get() - streams.get() - deviceRequests.get() > limits.inProgress()
        ? response.addHeader(HttpHeader.CLOSE)
        : response;
  }

  /** Makes clients close their connections after the next response; the node keeps serving. */
  public void leave() {
    isLeaving = true;
  }

  /**
   * Ends the streams that are open now, one after the other, so that their clients do not all come
   * to another node at once. Blocks.
   *
   * @param time until the last
   */
  public void moveStreams(Duration time) throws InterruptedException {
    Set<Runnable> all = openStreams.each();
    long begin = System.nanoTime();
    int moved = 0;
    for (Runnable end : all) {
      long due = begin + time.toNanos() * ++moved / all.size();
      TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
      end.run();
    }
  }

  /**
   * Ends all streams, including those that begin later, with their protocols' closing messages, so
   * that clients fail over to another node at once.
   *
   * @return completes when none is open, and their clients have been notified
   */
  public CompletableFuture<Void> endStreams() {
    isLeaving = true;
    isEnding = true;
    openStreams.endAll();
    end(streams.get());
    return ended.thenCompose(_ -> written());
  }

  /**
   * Completes once the ends of streams have had time to go out. Pending data is cut off when the
   * node stops.
   */
  private CompletableFuture<Void> written() {
    long left = lastEnd == 0 ? 0 : WRITING.toNanos() - (System.nanoTime() - lastEnd);
    return left <= 0
        ? CompletableFuture.completedFuture(null)
        : new CompletableFuture<Void>().completeOnTimeout(null, left, TimeUnit.NANOSECONDS);
  }

  private void checkStreams(Principal who, String caller) {
    if (byName.of(who.name()) >= limits.each()) {
      throw Problem.tooMany(
          "'"
              + who.name()
              + "' has "
              + limits.each()
              + " streams open on this node, the limit per caller; subscribe to several"
              + " keys over one WebSocket at /v1/stream, or raise"
              + " converge.http.max-streams-each");
    }
    if (streams.get() - deviceStreams.get() >= limits.streams()) {
      throw Problem.tooMany(
          limits.streams()
              + " streams are already open on this node; use another node, subscribe to"
              + " several keys over one WebSocket at /v1/stream, or raise"
              + " converge.http.max-streams");
    }
    checkRoom(caller);
  }

  /** Counts connections that have opened, or closed if {@code more} is negative. */
  public void opened(int more) {
    open.addAndGet(more);
    metrics.connections(more);
  }

  private void streamed(Principal who, int more) {
    if (!who.isAnybody()) {
      byName.add(who.name(), more);
    }
    metrics.streams(more);
    countStream(more);
  }

  private void countStream(int more) {
    if (more < 0) {
      lastEnd = System.nanoTime() | 1;
    }
    end(streams.addAndGet(more));
  }

  private void end(int stillOpen) {
    if (isEnding && stillOpen == 0) {
      ended.complete(null);
    }
  }

  private static <I, O> Flow<I, O, NotUsed> counted(Flow<I, O, NotUsed> flow, IntConsumer more) {
    return flow.watchTermination((none, ended) -> {
      more.accept(1);
      StreamEnd.then(ended, () -> more.accept(-1));
      return none;
    });
  }
}
