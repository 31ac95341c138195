package dev.converge.sharding;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.replica.remote.CallException;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Region.Request;
import dev.converge.replica.threads.Backoff;
import dev.converge.replica.threads.Scheduler;
import dev.converge.sharding.Message.Outcome;
import dev.converge.sharding.Services.Result;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The caller's side of calls to partitions: it finds the host, and decides whether to try again. It
 * outlives the worker's actor systems. Thread-safe; nothing blocks.
 */
final class Calls {
  private static final Backoff PAUSE_MILLIS = new Backoff(10, 80);

  /** What a waiting call costs beside its request. */
  private static final int CALL_BYTES = 4 << 10;

  private final String worker;
  private final Services services;
  private final Supplier<Optional<Exchange>> exchange;
  private final Scheduler scheduler;
  private final long mostBytes;
  private final AtomicLong bytes = new AtomicLong();
  private volatile boolean isClosed;

  /**
   * Creates the calls of a worker.
   *
   * @param exchange returns empty while the worker lacks its cluster or its database
   * @param mostBytes limits the requests that wait for another worker; one request always fits
   */
  Calls(
      String worker,
      Services services,
      Supplier<Optional<Exchange>> exchange,
      Scheduler scheduler,
      long mostBytes) {
    this.worker = worker;
    this.services = services;
    this.exchange = exchange;
    this.scheduler = scheduler;
    this.mostBytes = mostBytes;
  }

  /** See {@link Region#call}. */
  CompletionStage<byte[]> call(
      int partition, String service, byte[] request, Delivery delivery, Duration timeout) {
    if (request.length > Region.MAX_BYTES) {
      return CompletableFuture.failedFuture(
          CallException.failed("the request exceeds " + Region.MAX_BYTES + " bytes"));
    }
    Attempts call =
        new Attempts(
            partition, service, request, delivery, scheduler.nanoTime() + timeout.toNanos());
    // Polls are few and small, and refusing one would only make its caller repeat it.
    if (delivery != Delivery.POLL && !services.isServing(partition)) {
      long cost = (long) request.length + CALL_BYTES;
      long before = bytes.getAndAdd(cost);
      call.response.whenComplete((_, _) -> bytes.addAndGet(-cost));
      if (before > 0 && before + cost > mostBytes) {
        call.fail("too many requests are waiting for other workers");
        return call.response;
      }
    }
    call.next();
    return call.response;
  }

  /** Fails the calls that wait for a host. */
  void close() {
    isClosed = true;
  }

  /** Turns the result of a call that is not repeated into its response. */
  static void complete(CompletableFuture<byte[]> response, Result result, String callee) {
    if (result.outcome() == Outcome.DONE) {
      response.complete(result.bytes());
      return;
    }
    String message = new String(result.bytes(), UTF_8);
    response.completeExceptionally(
        result.outcome() == Outcome.FAILED
            ? CallException.failed(message)
            : CallException.unanswered(callee + " has not responded: " + message));
  }

  /** One call. Its attempts follow each other, so its fields need no lock. */
  private final class Attempts {
    final CompletableFuture<byte[]> response = new CompletableFuture<>();
    private final int partition;
    private final String service;
    private final byte[] request;
    private final Delivery delivery;
    private final long deadline;
    private int retries;

    /** The last attempt that may have run; null if none has. */
    private @Nullable Result unknown;

    Attempts(int partition, String service, byte[] request, Delivery delivery, long deadline) {
      this.partition = partition;
      this.service = service;
      this.request = request;
      this.delivery = delivery;
      this.deadline = deadline;
    }

    void next() {
      try {
        attempt();
      } catch (RuntimeException e) { // the actor system has ended meanwhile
        ended(Result.of(Outcome.UNKNOWN, e.toString()));
      }
    }

    private void attempt() {
      Duration left = Duration.ofNanos(deadline - scheduler.nanoTime());
      boolean isPoll = delivery == Delivery.POLL;
      Optional<Exchange> cluster = exchange.get();
      if (isClosed) {
        fail("this worker is stopping");
      } else if (left.isNegative() || left.isZero()) {
        fail(
            cluster.isPresent()
                ? "no worker serves it at present"
                : "this worker is not connected to its region or its database");
      } else if (services.isServing(partition)) {
        // A service must not run on the caller's thread, which may hold locks.
        CompletableFuture.completedFuture(new Request(partition, worker, left, request))
            .thenComposeAsync(local -> services.run(service, local, isPoll), scheduler)
            .thenAcceptAsync(this::ended, scheduler);
      } else if (cluster.isPresent()) {
        cluster
            .get()
            .call(partition, service, request, delivery, left)
            .thenAcceptAsync(this::ended, scheduler);
      } else {
        ended(Result.NOT_HERE);
      }
    }

    private void ended(Result result) {
      boolean isLost = result.outcome() == Outcome.UNKNOWN && delivery != Delivery.ONCE;
      if (isLost) {
        unknown = result;
      } else if (result.outcome() != Outcome.NOT_HERE) {
        complete(response, result, "the host of partition " + partition);
        return;
      }
      scheduler.later(Duration.ofMillis(PAUSE_MILLIS.pause(retries++)), this::next);
    }

    void fail(String cause) {
      if (unknown == null) {
        response.completeExceptionally(new PartitionUnavailableException(partition, cause));
      } else {
        complete(response, unknown, "the host of partition " + partition);
      }
    }
  }
}
