package dev.converge.node.http.admission;

import dev.converge.node.http.Accept;
import dev.converge.node.http.Caching;
import dev.converge.node.http.Call;
import dev.converge.node.http.CallerShare;
import dev.converge.node.http.IdempotencyKey;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.RequestBody;
import dev.converge.node.http.Router;
import dev.converge.node.http.Workload;
import dev.converge.node.http.WriteOutcomes;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.load.CallerQuota;
import dev.converge.node.load.CallerScheduler;
import dev.converge.replica.memory.DecodedSize;
import dev.converge.replica.threads.Failures;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One request's part of all limits of {@link AdmissionControl}. The request acquires them in the
 * order of the methods, and {@link #close} releases whatever it has reached. A step that finds no
 * room fails with a {@link Problem} 429. The steps may run on different threads, one at a time.
 */
public final class AdmissionTicket {
  /** The assumed size of a command, by which a body is weighed until it is parsed. */
  private static final int COMMAND_BYTES = 64;

  /** What a request asks for, which decides how long it counts as work. */
  private enum Kind {
    /** Never refused for the backlog or for its body. */
    CONTROL,
    /** A message for the gateway, which defers work within the sync protocol. */
    DEVICE,
    /** Work that entities count themselves once the handler has passed it on. */
    ENTITY,
    /** Like {@link #ENTITY}; then it waits for all members, outside the limit on requests. */
    FINAL_WRITE,
    /** Counts as work until it has its response. */
    STORE,
    /** Work until the handler returns; then it waits for other nodes. */
    STORE_QUORUM;

    static Kind of(
        HttpRequest request, Workload workload, Map<String, String> query, boolean awaitsAll) {
      if (!workload.isForData() || (workload == Workload.STORE_SCAN && wantsStream(request))) {
        return workload == Workload.SYNC ? DEVICE : CONTROL;
      }
      if (workload.isForEntities()) {
        return awaitsAll ? FINAL_WRITE : ENTITY;
      }
      return query.getOrDefault("write", "local").equals("local") ? STORE : STORE_QUORUM;
    }

    /** Streams have limits of their own, and a browser does not reopen one that was refused. */
    private static boolean wantsStream(HttpRequest request) {
      return request
          .getHeader("Accept")
          .filter(accept -> Accept.prefers(accept.value(), "text/event-stream"))
          .isPresent();
    }

    boolean isForData() {
      return this != CONTROL && this != DEVICE;
    }
  }

  private record Caller(Router.Route route, CallerShare share, CallerQuota.Holding body) {
    String name() {
      return share.caller();
    }
  }

  private final AdmissionControl limits;
  private final int others;
  private final boolean isForwarded;
  private final AtomicLong work = new AtomicLong();
  private volatile @Nullable Caller caller;
  private volatile Kind kind = Kind.CONTROL;

  /** {@code others} is the number of requests that were in progress when this one arrived. */
  AdmissionTicket(AdmissionControl limits, int others, boolean isForwarded) {
    this.limits = limits;
    this.others = others;
    this.isForwarded = isForwarded;
  }

  /** Takes one of the requests and connections for an authorized caller; returns its share. */
  public CallerShare identify(Router.Route route, String name) {
    CallerShare share = limits.callers.share(name);
    caller = new Caller(route, share, limits.bodies().holding(name));
    if (!isForwarded) {
      limits.connections.used(name, 1);
      if (!route.workload().isNeverRefused()) {
        limits.checkRequests(name, others);
      }
    }
    return share;
  }

  /** Admits a request for data to the backlog, before its body is read. */
  public void admit(HttpRequest request, Map<String, String> path, Map<String, String> query) {
    Caller known = caller();
    Kind asked =
        Kind.of(
            request,
            known.route().workload(),
            query,
            limits.awaitsAll(request, known.route().pattern(), path, query));
    if (asked.isForData()) {
      limits.checkBacklog(request, known.name(), asked == Kind.FINAL_WRITE);
      if (asked == Kind.FINAL_WRITE) {
        limits.checkFinalWrites(known.name());
        limits.inProgress.addAndGet(isForwarded ? 0 : -1);
      }
      countsOf(asked).add(known.name(), 1);
      if (!isForwarded) {
        limits.metrics.admitted();
      }
    }
    kind = asked;
  }

  /** Reserves memory for so many bytes of the body; returns false if the request must fail. */
  public boolean reserve(long size) {
    if (kind == Kind.CONTROL || caller().body().growTo(size)) {
      return true;
    }
    limits.metrics.overloaded("memory");
    return false;
  }

  /** Counts a body that waits for a thread to parse it. */
  public void queued(int size) {
    long commands = Math.min(AdmissionControl.LARGEST_BATCH, 1 + size / COMMAND_BYTES);
    work.set(commands);
    limits.backlog.add(commands);
  }

  /** Reserves memory for the parsed body, and runs the handler in the caller's turn. */
  public CompletionStage<HttpResponse> run(
      Call call, Supplier<CompletionStage<HttpResponse>> handler) {
    int size = DecodedSize.ofJson(call.body());
    if (!reserve(size)) {
      throw RequestBody.noMemory();
    }
    if (isForwarded) { // it holds a turn at the worker that has received it
      queued(call.body().length);
      CompletionStage<HttpResponse> response = handler.get();
      handled();
      return response;
    }
    Supplier<CompletionStage<HttpResponse>> handling =
        () -> {
          try {
            return handler.get();
          } finally {
            handled();
          }
        };
    return call.share()
        .serve(caller().route(), call, size, kind == Kind.FINAL_WRITE, handling)
        .exceptionallyCompose(error -> {
          if (Failures.cause(error) instanceof CallerScheduler.NoTurnException) {
            limits.metrics.overloaded("caller");
            throw Problem.of(error);
          }
          return CompletableFuture.failedFuture(error);
        });
  }

  private void handled() {
    switch (kind) {
      case STORE -> {}
      case STORE_QUORUM -> limits.backlog.finish(work.getAndSet(0));
      default -> limits.backlog.handOver(work.getAndSet(0));
    }
    if (kind == Kind.DEVICE) {
      caller().body().release(); // a long poll holds nothing of its body
    }
  }

  /** Counts a response until its client has read it, or replaces it if there is no memory. */
  public HttpResponse send(HttpRequest request, HttpResponse response) {
    Caller known = caller;
    if (known == null || known.route().workload().isNeverRefused()) {
      return response;
    }
    try {
      return known.share().unsent().response(response);
    } catch (Problem noRoom) {
      limits.metrics.overloaded("memory");
      Problem problem =
          request.method().equals("GET")
              ? noRoom
              : WriteOutcomes.stated(
                  new Problem(
                      ProblemType.NO_ANSWER,
                      "the request was executed, but its response was dropped: "
                          + noRoom.getMessage()),
                  IdempotencyKey.given(request));
      return Caching.applied(request, problem.response());
    }
  }

  /** Releases all that the request holds. Call it exactly once. */
  public void close() {
    if (!isForwarded && kind != Kind.FINAL_WRITE) {
      limits.inProgress.decrementAndGet();
    }
    Caller known = caller;
    if (known == null) {
      return;
    }
    limits.backlog.finish(work.getAndSet(0));
    known.body().release();
    if (kind.isForData()) {
      countsOf(kind).add(known.name(), -1);
    }
    if (!isForwarded) {
      limits.connections.used(known.name(), -1);
    }
  }

  private CallerCounts countsOf(Kind asked) {
    return asked == Kind.FINAL_WRITE ? limits.finalWrites : limits.inFlight;
  }

  private Caller caller() {
    return Objects.requireNonNull(caller, "the caller has not been identified");
  }
}
