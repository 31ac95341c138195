package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.node.load.CallerQuota;
import dev.converge.node.security.access.Principal;
import dev.converge.replica.PeerQuestions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Forwards a session's messages to the gateway that has the session, so that a load balancer may
 * send each request to any node. Thread-safe.
 *
 * <p>A message and its response travel as separate peer requests, each acknowledged at once: the
 * link allows few open requests, and long polls would leave none for the membership protocol.
 */
final class SessionRelay {
  private static final String REQUEST = "sync-request";
  private static final String RESPONSE = "sync-response";
  private static final byte[] RECEIVED = new byte[0];

  /** The most requests to one node that await their acknowledgement. */
  private static final int IN_FLIGHT = 64;

  private static final Duration SEND_LIMIT = Duration.ofSeconds(10);

  /** Longer than a long poll, and shorter than the 60 s after which proxies give up. */
  private static final long RESPONSE_SECONDS = 57;

  /** The local gateway. */
  interface Home {
    CompletionStage<byte[]> respond(String session, Principal who, byte[] message);
  }

  private record Waiting(String node, CompletableFuture<byte[]> response) {}

  private final String self;
  private final PeerQuestions peers;
  private final CallerQuota bytes;
  private final Executor executor;
  private final Map<Long, Waiting> waiting = new ConcurrentHashMap<>();
  private final Map<String, Outbox> outboxes = new ConcurrentHashMap<>();

  /** Starts at random, so that a response from before a restart matches no request. */
  private final AtomicLong ids = new AtomicLong(ThreadLocalRandom.current().nextLong(1L << 62));

  SessionRelay(String self, PeerQuestions peers, Home home, CallerQuota bytes, Executor executor) {
    this.self = self;
    this.peers = peers;
    this.bytes = bytes;
    this.executor = executor;
    peers.answer(
        REQUEST, request -> CompletableFuture.supplyAsync(() -> serve(request, home), executor));
    peers.answer(
        RESPONSE, response -> CompletableFuture.supplyAsync(() -> deliver(response), executor));
  }

  boolean reaches(String node) {
    return peers.peers().contains(node);
  }

  /** Returns the other gateway's response, or a problem. Does not fail. */
  CompletionStage<byte[]> forward(String node, String session, Principal who, byte[] message) {
    long id = ids.incrementAndGet();
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    waiting.put(id, new Waiting(node, response));
    send(node, REQUEST, () -> new RelayedMessage(id, self, session, who, message).encode())
        .whenComplete((_, error) -> {
          if (error != null) {
            response.completeExceptionally(error);
          }
        });
    return response
        .orTimeout(RESPONSE_SECONDS, TimeUnit.SECONDS)
        // The message may have been executed, so this is not the problem that invites a retry.
        .exceptionally(_ -> silent(node))
        .whenComplete((_, _) -> waiting.remove(id));
  }

  private static byte[] silent(String node) {
    return FrameCodec.write(
        List.of(
            Frame.Problem.passing(
                Frame.Problem.OVERLOADED,
                "the session's gateway " + node + " is not responding; start a new session",
                1_000)));
  }

  private byte[] serve(byte[] encoded, Home home) {
    RelayedMessage request = RelayedMessage.decode(encoded);
    CallerQuota.Holding reservation = bytes.holding("");
    if (!reservation.growTo(encoded.length)) {
      throw new IllegalStateException("not enough memory for a forwarded sync request");
    }
    long id = request.id();
    String entry = request.node();
    var unused =
        home.respond(request.session(), request.who(), request.message())
            .whenComplete((_, _) -> reservation.release())
            .thenCompose(body -> send(entry, RESPONSE, () -> RelayedMessage.response(id, body)));
    return RECEIVED;
  }

  private byte[] deliver(byte[] response) {
    Waiting request = waiting.get(RelayedMessage.idOf(response));
    if (request != null) {
      request.response().complete(RelayedMessage.bodyOf(response));
    }
    return RECEIVED;
  }

  /** Ends the requests that wait for a node which has become unreachable. */
  void expire() {
    Set<String> reachable = waiting.isEmpty() ? Set.of() : peers.peers();
    waiting.values().stream()
        .filter(request -> !reachable.contains(request.node()))
        .forEach(request -> request.response().complete(silent(request.node())));
  }

  /** Ends all requests that wait, with this message. */
  void close(byte[] lastWord) {
    waiting.values().forEach(request -> request.response().complete(lastWord));
  }

  private CompletionStage<byte[]> send(String node, String topic, Supplier<byte[]> payload) {
    Outbox outbox = outboxes.computeIfAbsent(node, _ -> new Outbox());
    return outbox
        .acquire()
        .thenCompose(_ -> peers.ask(node, topic, payload.get(), SEND_LIMIT))
        .whenCompleteAsync((_, _) -> outbox.release(), executor);
  }

  /** The turns to send to one node. The open requests of devices bound its queue. */
  private static final class Outbox {
    private final Deque<CompletableFuture<Boolean>> queue = new ArrayDeque<>();
    private int inFlight;

    synchronized CompletionStage<Boolean> acquire() {
      if (inFlight < IN_FLIGHT) {
        inFlight++;
        return completedFuture(true);
      }
      CompletableFuture<Boolean> turn = new CompletableFuture<>();
      queue.add(turn);
      return turn;
    }

    void release() {
      CompletableFuture<Boolean> next;
      synchronized (this) {
        next = queue.poll();
        inFlight -= next == null ? 1 : 0;
      }
      if (next != null) {
        next.complete(true);
      }
    }
  }
}
