package dev.converge.node.http.admission;

import com.typesafe.config.Config;
import dev.converge.node.http.CallerLimits;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.Preconditions;
import dev.converge.node.http.Problem;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.http.message.RequestContent;
import dev.converge.node.load.CallerQuota;
import dev.converge.node.load.QueueLimit;
import dev.converge.node.metrics.HttpMetrics;
import dev.converge.replica.memory.MemoryBudget;
import dev.converge.replica.threads.Backlog;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * The limits on a node's HTTP requests: their number, the heap of their connections and bodies, the
 * work that they queue, and each caller's share. A request takes its part of all of them through
 * one {@link AdmissionTicket}. Thread-safe.
 */
public final class AdmissionControl {
  private static final String MAX_QUEUE_TIME = "converge.http.max-queue-time";
  private static final Duration DEFAULT_QUEUE_TIME = Duration.ofMillis(100);

  /** So many requests may always be in flight, however large their batches or slow the machine. */
  static final int MIN_REQUESTS = 8;

  static final int LARGEST_BATCH = 1_000;

  /** The estimated heap of a command that waits for its entity. */
  private static final int COMMAND_HEAP = 1_024;

  /**
   * While fewer callers than this are active, a long queue is the work of a few of them, and a
   * caller with a few small requests is still served.
   */
  private static final int FEW_CALLERS = 64;

  final Backlog backlog;
  final Connections connections;
  final CallerLimits callers;
  final HttpMetrics metrics;

  /** The clients' requests that have no response yet. */
  final AtomicInteger inProgress = new AtomicInteger();

  /** The final writes in progress, which have a limit of their own. */
  final CallerCounts finalWrites = new CallerCounts();

  /** The admitted requests for data, including forwarded ones. */
  final CallerCounts inFlight = new CallerCounts();

  private volatile HostedTypes types = new HostedTypes(List.of());

  private final CallerQuota bodies;
  private final QueueLimit queue;
  private final boolean limitsQueueTime;
  private final long maxPending;

  /**
   * Creates the admission control of a node.
   *
   * @param settings of the node's actor system
   * @param executor runs the work that had to wait for its turn
   * @param millis a monotonic clock
   */
  public AdmissionControl(
      Config settings,
      Backlog backlog,
      Connections connections,
      HttpMetrics metrics,
      Executor executor,
      LongSupplier millis) {
    Duration queueTime =
        settings.hasPath(MAX_QUEUE_TIME)
            ? settings.getDuration(MAX_QUEUE_TIME)
            : DEFAULT_QUEUE_TIME;
    MemoryBudget budget = MemoryBudget.of(settings);
    // The last third is the device gateway's.
    long heap = budget.bytes(MemoryBudget.Share.QUEUES) / 3 * 2;
    this.backlog = backlog;
    this.connections = connections;
    this.callers = CallerLimits.of(budget, executor);
    this.metrics = metrics;
    this.bodies = new CallerQuota(heap);
    this.queue = new QueueLimit(queueTime, millis);
    this.limitsQueueTime = !queueTime.isZero();
    this.maxPending = Math.max(MIN_REQUESTS * LARGEST_BATCH, heap / COMMAND_HEAP);
    metrics.admissionFrom(backlog::pending, bodies::used);
  }

  /** Returns the heap of request bodies, which messages on WebSockets share. */
  public CallerQuota bodies() {
    return bodies;
  }

  /** Returns the ticket of a client's request, which counts as in progress from now on. */
  public AdmissionTicket open() {
    return new AdmissionTicket(
        this,
        inProgress.getAndIncrement() - connections.deviceRequests(),
        /* isForwarded= */ false);
  }

  /**
   * Returns the ticket of a request that another worker has admitted. Only this worker knows its
   * own backlog and memory, so these limits apply again.
   */
  public AdmissionTicket openForwarded() {
    return new AdmissionTicket(this, 0, /* isForwarded= */ true);
  }

  /**
   * Checks the number of requests, and the heap of their connections.
   *
   * @param others the requests that were in progress when this one arrived
   * @throws Problem 429 if there are too many
   */
  void checkRequests(String caller, int others) {
    int limit = connections.limitFor(caller, connections.maxRequests());
    if (others >= limit) {
      metrics.overloaded("requests");
      throw Problem.tooMany(
          limit
              + " requests are already in progress on this node; retry later or use another"
              + " node");
    }
    connections.checkHeap(caller);
  }

  /**
   * Checks the number of final writes. All of them wait while a member is unreachable, so they must
   * leave connections for other requests.
   *
   * @throws Problem 429 if there are too many
   */
  void checkFinalWrites(String caller) {
    int limit = connections.limitFor(caller, connections.maxFinalWrites());
    if (finalWrites.total() >= limit) {
      metrics.overloaded("requests");
      throw Problem.tooMany(
          limit
              + " final writes and linearizable requests are already waiting on this node; retry later, and check that all"
              + " replicas are reachable");
    }
  }

  /** Sets the entity types, whose default levels decide which requests wait for all members. */
  public void setTypes(HostedTypes hosted) {
    types = hosted;
  }

  /** Returns whether a request for entities waits for all members. */
  boolean awaitsAll(
      HttpRequest request, String route, Map<String, String> path, Map<String, String> query) {
    String type = path.getOrDefault("type", "");
    if (request.method().equals("GET")) {
      return route.endsWith("{id}")
          && types.readAwaitsAll(type, query.getOrDefault("read", query.get("consistency")));
    }
    return types.writeAwaitsAll(type, query.get("write"), Preconditions.areIn(request));
  }

  /**
   * Checks that a request for data can be finished in time.
   *
   * @throws Problem 429 if the node is overloaded
   */
  void checkBacklog(HttpRequest request, String caller, boolean isFinalWrite) {
    long pending = backlog.pending();
    long retryAfter = limitsQueueTime ? queue.retryAfter(pending, backlog.finished()) : 0;
    // Final writes count only against each other, or they would never be refused.
    CallerCounts peers = isFinalWrite ? finalWrites : inFlight;
    if (isLight(request, caller, peers) || peers.total() < MIN_REQUESTS) {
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

  private static boolean isLight(HttpRequest request, String caller, CallerCounts peers) {
    return peers.of(caller) < MIN_REQUESTS
        && peers.callers() < FEW_CALLERS
        && request.content().length() != RequestContent.UNKNOWN
        && request.content().length() <= CallerQuota.SMALL_MESSAGE;
  }
}
