package dev.converge.sharding;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.node.region.Hosting;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Region.Handler;
import dev.converge.replica.remote.Region.Hold;
import dev.converge.replica.remote.Region.Request;
import dev.converge.replica.threads.Failures;
import dev.converge.sharding.Message.Outcome;
import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/**
 * Runs the calls that reach this worker, and lets those in progress finish before it hands a
 * partition over. Thread-safe; nothing blocks.
 */
final class Services {
  private static final Logger LOG = Loggers.of(Services.class);
  private static final Duration DRAIN_LIMIT = Duration.ofSeconds(2);

  private final Hosting hosting;
  private final Map<String, Handler> handlers = new ConcurrentHashMap<>();
  private final Map<Integer, Assignment> assignments = new ConcurrentHashMap<>();

  /** How a call has ended; the bytes of a failure are its message. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Result(Outcome outcome, byte[] bytes) {
    static final Result NOT_HERE = new Result(Outcome.NOT_HERE, new byte[0]);

    static Result of(Outcome outcome, String message) {
      return new Result(outcome, message.getBytes(UTF_8));
    }
  }

  /** A partition's time on this worker. Its fields are guarded by it. */
  private static final class Assignment {
    final CompletableFuture<Void> drained = new CompletableFuture<>();
    final Set<CompletableFuture<Result>> polls = Collections.newSetFromMap(new IdentityHashMap<>());
    int holds;
    boolean isLeaving;

    @SuppressWarnings("CollectionUndefinedEquality") // the set compares identities
    synchronized void forget(CompletableFuture<Result> poll) {
      polls.remove(poll);
    }
  }

  Services(Hosting hosting) {
    this.hosting = hosting;
  }

  void serve(String service, Handler handler) {
    handlers.put(service, handler);
  }

  /** Begins to host a partition. */
  void arrive(int partition) {
    assignments.put(partition, new Assignment());
    hosting.assign(partition);
  }

  /** Refuses new calls, waits for the others, and closes the partition. */
  CompletionStage<Void> handOver(int partition) {
    Assignment assignment = withdraw(partition);
    // If the actor system ends meanwhile, the partition may have come back to the next one.
    return assignment
        .drained
        .completeOnTimeout(null, DRAIN_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
        .thenCompose(_ ->
            assignments.containsKey(partition) ? assignment.drained : hosting.revoke(partition));
  }

  /** Closes a partition at once. */
  CompletionStage<Void> drop(int partition) {
    withdraw(partition);
    return hosting.revoke(partition);
  }

  private Assignment withdraw(int partition) {
    Assignment assignment =
        Objects.requireNonNullElseGet(assignments.remove(partition), Assignment::new);
    List<CompletableFuture<Result>> polls;
    boolean isIdle;
    synchronized (assignment) {
      assignment.isLeaving = true;
      isIdle = assignment.holds == 0;
      polls = List.copyOf(assignment.polls);
    }
    polls.forEach(poll -> poll.complete(Result.NOT_HERE));
    if (isIdle) {
      assignment.drained.complete(null);
    }
    return assignment;
  }

  boolean isServing(int partition) {
    return assignments.containsKey(partition) && hosting.isServing(partition);
  }

  /** Returns the partitions that this worker serves, in order. */
  List<Integer> served() {
    return assignments.keySet().stream().filter(hosting::isServing).sorted().toList();
  }

  /** Returns whether a partition is assigned to this worker and not served by it. */
  boolean hasUnserved() {
    return assignments.keySet().stream().anyMatch(partition -> !hosting.isServing(partition));
  }

  /** See {@link Region#hold}. */
  Optional<Hold> hold(int partition) {
    Assignment assignment = assignments.get(partition);
    if (assignment == null || !hosting.isServing(partition)) {
      return Optional.empty();
    }
    synchronized (assignment) {
      if (assignment.isLeaving) {
        return Optional.empty();
      }
      assignment.holds++;
    }
    AtomicBoolean isOpen = new AtomicBoolean(true);
    return Optional.of(() -> {
      if (isOpen.getAndSet(false)) {
        release(assignment);
      }
    });
  }

  private static void release(Assignment assignment) {
    boolean isDrained;
    synchronized (assignment) {
      isDrained = --assignment.holds == 0 && assignment.isLeaving;
    }
    if (isDrained) {
      assignment.drained.complete(null);
    }
  }

  /** Runs a call on the current thread. The stage completes by the request's timeout. */
  CompletableFuture<Result> run(String service, Request request, boolean isPoll) {
    int partition = request.partition();
    CompletableFuture<Result> result = new CompletableFuture<>();
    if (partition >= 0 && !(isPoll ? watch(partition, result) : holdFor(partition, result))) {
      return CompletableFuture.completedFuture(Result.NOT_HERE);
    }
    Handler handler = handlers.get(service);
    if (handler == null) {
      String cause =
          "the worker has no service "
              + service
              + "; give all workers the same settings and release";
      result.complete(Result.of(Outcome.FAILED, cause));
      return result;
    }
    CompletionStage<byte[]> response;
    try {
      response = handler.handle(request);
    } catch (RuntimeException e) {
      response = CompletableFuture.failedFuture(e);
    }
    response.whenComplete((bytes, error) ->
        result.complete(
            error == null ? done(bytes) : failure(service, partition, Failures.cause(error))));
    return result.completeOnTimeout(
        Result.of(Outcome.UNKNOWN, "the request has timed out"),
        request.timeout().toNanos(),
        TimeUnit.NANOSECONDS);
  }

  private boolean holdFor(int partition, CompletableFuture<Result> result) {
    Optional<Hold> hold = hold(partition);
    hold.ifPresent(it -> result.thenRun(it::close));
    return hold.isPresent();
  }

  private boolean watch(int partition, CompletableFuture<Result> poll) {
    Assignment assignment = assignments.get(partition);
    if (assignment == null || !hosting.isServing(partition)) {
      return false;
    }
    synchronized (assignment) {
      if (assignment.isLeaving) {
        return false;
      }
      assignment.polls.add(poll);
    }
    poll.thenRun(() -> assignment.forget(poll));
    return true;
  }

  private static Result done(byte[] response) {
    return response.length <= Region.MAX_BYTES
        ? new Result(Outcome.DONE, response)
        : Result.of(Outcome.FAILED, "the response exceeds " + Region.MAX_BYTES + " bytes");
  }

  private static Result failure(String service, int partition, Throwable cause) {
    if (cause instanceof PartitionUnavailableException closed && closed.partition() == partition) {
      return Result.NOT_HERE;
    }
    LOG.debug("the service {} has failed", service, cause);
    return Result.of(
        Outcome.FAILED, Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
  }
}
