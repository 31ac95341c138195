package dev.converge.node.http;

import com.typesafe.config.Config;
import dev.converge.node.load.ByteLimit;
import dev.converge.node.load.QueueLimit;
import dev.converge.node.metrics.HttpMetrics;
import dev.converge.pekko.memory.MemoryBudget;
import dev.converge.pekko.threads.Backlog;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * Refuses requests for data, before their bodies are parsed, while the node has more work than it
 * can finish in time or too many bytes of bodies in flight. Probes, metrics, streams, other nodes
 * and operators are always admitted. Thread-safe.
 */
final class AdmissionControl {
  private static final String MAX_QUEUE_TIME = "converge.http.max-queue-time";
  private static final Duration DEFAULT_QUEUE_TIME = Duration.ofMillis(100);

  /** So many requests may always be in flight, however large their batches or slow the machine. */
  static final int MIN_REQUESTS = 8;

  /** The assumed size of a command, by which a body is weighed until it is parsed. */
  private static final int COMMAND_BYTES = 64;

  private static final int LARGEST_BATCH = 1_000;

  /** The estimated heap of a command that waits for its entity. */
  private static final int COMMAND_HEAP = 1_024;

  /**
   * While fewer callers than this are active, a long queue is the work of a few of them, and a
   * caller with a few small requests is still served.
   */
  private static final int FEW_CALLERS = 64;

  private final Backlog backlog;
  private final QueueLimit queue;
  private final boolean limitsQueueTime;
  private final long maxPending;
  private final ByteLimit bytes;
  private final HttpMetrics metrics;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final CallerCounts inFlightByCaller = new CallerCounts();

  /**
   * Creates the admission control of a node.
   *
   * @param settings of the node's actor system
   * @param millis a monotonic clock
   */
  AdmissionControl(Config settings, Backlog backlog, HttpMetrics metrics, LongSupplier millis) {
    Duration queueTime =
        settings.hasPath(MAX_QUEUE_TIME)
            ? settings.getDuration(MAX_QUEUE_TIME)
            : DEFAULT_QUEUE_TIME;
    // The last third is the device gateway's.
    long heap = MemoryBudget.of(settings).bytes(MemoryBudget.Share.QUEUES) / 3 * 2;
    this.backlog = backlog;
    this.queue = new QueueLimit(queueTime, millis);
    this.limitsQueueTime = !queueTime.isZero();
    this.maxPending = Math.max(MIN_REQUESTS * LARGEST_BATCH, heap / COMMAND_HEAP);
    this.bytes = new ByteLimit(heap);
    this.metrics = metrics;
    metrics.admissionFrom(backlog::pending, bytes::used);
  }

  /** Returns the limit on bodies, which messages on WebSockets share. */
  ByteLimit bytes() {
    return bytes;
  }

  /**
   * Admits a request. The ticket must be closed when the request is answered.
   *
   * @throws Problem 429 if the node is overloaded
   */
  Ticket admit(HttpRequest request, Router.Route route, Map<String, String> query, String caller) {
    Ticket ticket = admitForwarded(request, route, query, caller);
    if (ticket.kind != Kind.CONTROL && ticket.kind != Kind.DEVICE) {
      metrics.admitted();
    }
    return ticket;
  }

  /** Works like {@link #admit} for a request that another worker has already counted. */
  Ticket admitForwarded(
      HttpRequest request, Router.Route route, Map<String, String> query, String caller) {
    Workload workload = route.workload();
    if (!workload.isForData() || isStream(request, route)) {
      return new Ticket(workload == Workload.SYNC ? Kind.DEVICE : Kind.CONTROL, caller);
    }
    checkBacklog(isLight(request, caller));
    inFlight.incrementAndGet();
    inFlightByCaller.add(caller, 1);
    if (workload.isForEntities()) {
      return new Ticket(Kind.ENTITY, caller);
    }
    return new Ticket(
        query.getOrDefault("write", "local").equals("local") ? Kind.STORE : Kind.STORE_QUORUM,
        caller);
  }

  /** Streams have limits of their own, and a browser does not reopen one that was refused. */
  private static boolean isStream(HttpRequest request, Router.Route route) {
    return route.pattern().endsWith("/changes")
        || (route.workload() == Workload.STORE_SCAN
            && request
                .getHeader("Accept")
                .filter(accept -> Accept.prefers(accept.value(), "text/event-stream"))
                .isPresent());
  }

  private boolean isLight(HttpRequest request, String caller) {
    return inFlightByCaller.of(caller) < MIN_REQUESTS
        && inFlightByCaller.callers() < FEW_CALLERS
        && request.entity().getContentLengthOption().orElse(Long.MAX_VALUE) <= ByteLimit.SMALL;
  }

  private void checkBacklog(boolean isLight) {
    long pending = backlog.pending();
    long retryAfter = limitsQueueTime ? queue.retryAfter(pending, backlog.finished()) : 0;
    if (isLight || inFlight.get() < MIN_REQUESTS) {
      return;
    }
    if (retryAfter > 0) {
      metrics.overloaded("queue-time");
      throw Problem.overloaded(
          pending
              + " commands and reads are queued, more than this node can complete within"
              + " converge.http.max-queue-time",
          retryAfter);
    }
    if (pending > maxPending) {
      metrics.overloaded("memory");
      throw Problem.overloaded(
          pending + " commands and reads are queued, more than converge.memory.budget allows", 1);
    }
  }

  /** What a request asks for, which decides how long it counts as work. */
  private enum Kind {
    /** Never refused. */
    CONTROL,
    /** A message for the gateway, which defers work within the sync protocol. */
    DEVICE,
    /** Work that entities count themselves once the handler has passed it on. */
    ENTITY,
    /** Work until it is answered. */
    STORE,
    /** Work until the handler returns; then it waits for other nodes. */
    STORE_QUORUM
  }

  /** The share of one admitted request in the node's backlog and memory. Thread-safe. */
  final class Ticket {
    private final Kind kind;
    private final String caller;
    private final ByteLimit.Reservation reservation;
    private final AtomicLong work = new AtomicLong();

    private Ticket(Kind kind, String caller) {
      this.kind = kind;
      this.caller = caller;
      this.reservation = bytes.reservation(caller);
    }

    /** Reserves memory for so many bytes of the body; returns false if the request must fail. */
    boolean reserve(long size) {
      if (kind == Kind.CONTROL || reservation.growTo(size)) {
        return true;
      }
      metrics.overloaded("memory");
      return false;
    }

    /** Counts a body that waits for a thread to parse it. */
    void queued(int size) {
      long commands = Math.min(LARGEST_BATCH, 1 + size / COMMAND_BYTES);
      work.set(commands);
      backlog.add(commands);
    }

    /** Notes that the handler has returned. */
    void handled() {
      switch (kind) {
        case STORE -> {}
        case STORE_QUORUM -> backlog.finish(work.getAndSet(0));
        default -> backlog.handOver(work.getAndSet(0));
      }
      if (kind == Kind.DEVICE) {
        reservation.release(); // a long poll holds nothing of its body
      }
    }

    /** Releases all that the request holds. */
    void close() {
      backlog.finish(work.getAndSet(0));
      reservation.release();
      if (kind != Kind.CONTROL && kind != Kind.DEVICE) {
        inFlight.decrementAndGet();
        inFlightByCaller.add(caller, -1);
      }
    }
  }
}
