package dev.converge.replica.membership.state;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.clock.HybridClock;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.membership.loss.Succession;
import dev.converge.replica.replication.LinkSide;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.Scheduler;
import dev.converge.replica.wire.PublicIncarnations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The context shared within this package: the loop and the node's services. All tasks are dropped
 * after {@link #end}, when the incarnation is over or the node stops.
 */
public final class MembershipContext {
  public final ReplicaLog log;
  public final LinkSide link;
  public final HybridClock clock;
  public final ReplicasHost host;
  public final ReplicasSettings settings;
  public final Random random;

  /** Whether the host would restart for a {@link Succession}. Set from any thread. */
  public volatile boolean maySucceed = true;

  /** The keys of the entities with writes that are not recovered. Read from any thread. */
  public volatile Set<String> unrecovered = Set.of();

  private final Scheduler loop;
  private final Executor blocking;
  private final List<Runnable> endings = new ArrayList<>();
  private boolean ended;

  /** The requests from other threads that are not answered yet. */
  private final Set<CompletableFuture<?>> requests = ConcurrentHashMap.newKeySet();

  private volatile boolean isLoopClosed;

  public MembershipContext(
      Scheduler loop,
      Executor blocking,
      ReplicaLog log,
      LinkSide link,
      HybridClock clock,
      ReplicasHost host,
      ReplicasSettings settings,
      Random random) {
    this.loop = loop;
    this.blocking = blocking;
    this.log = log;
    this.link = link;
    this.clock = clock;
    this.host = host;
    this.settings = settings;
    this.random = random;
  }

  public ReplicaId self() {
    return log.self();
  }

  /** Returns an id for this replica's successor. */
  public ReplicaId nextIncarnation() {
    long next = PublicIncarnations.succeeding(self(), host.newIncarnation());
    return new ReplicaId(self().name(), Math.max(next, self().incarnation() + 1));
  }

  public void end() {
    ended = true;
    endings.forEach(Runnable::run);
    endings.clear();
  }

  /** Registers an action that runs when the context ends. */
  public void atEnd(Runnable ending) {
    endings.add(ending);
  }

  public boolean isOver() {
    return ended;
  }

  public void run(Runnable task) {
    loop.execute(unlessOver(task));
  }

  /** Works like {@link #run}, but fails {@code response} if the context has ended. */
  @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
  public void runOrFail(CompletableFuture<?> response, Runnable task) {
    requests.add(response);
    response.whenComplete((_, _) -> requests.remove(response));
    if (isLoopClosed) {
      failRequests();
      return;
    }
    loop.execute(() -> {
      if (ended) {
        response.completeExceptionally(over());
      } else {
        task.run();
      }
    });
  }

  /** Fails the pending and all later requests, which a closed loop would never answer. */
  public void failRequests() {
    isLoopClosed = true;
    for (CompletableFuture<?> response : requests) {
      response.completeExceptionally(
          new MembershipException(
              "replica " + self() + " has stopped; retry, or use another node"));
    }
  }

  public static MembershipException over() {
    return new MembershipException(
        "this incarnation of the replica has ended; the node will continue with a"
            + " new one shortly");
  }

  public void later(Duration delay, Runnable task) {
    loop.later(delay, unlessOver(task));
  }

  /** Schedules the next round of periodic work; see {@link Scheduler#aligned}. */
  public void aligned(Duration interval, Runnable task) {
    loop.aligned(interval, unlessOver(task));
  }

  /** Schedules a task with jitter, so that nodes do not act in step. */
  public void laterAbout(Duration delay, Runnable task) {
    long nanos = delay.toNanos();
    later(Duration.ofNanos(nanos / 2 + (long) (random.nextDouble() * nanos)), task);
  }

  private Runnable unlessOver(Runnable task) {
    return () -> {
      if (!ended) {
        task.run();
      }
    };
  }

  /** Continues on the loop when a stage completes. */
  public <T> void then(
      CompletionStage<T> stage, Consumer<? super T> done, Consumer<Throwable> failed) {
    stage.whenComplete((value, error) ->
        run(() -> {
          if (error == null) {
            done.accept(value);
          } else {
            failed.accept(Failures.cause(error));
          }
        }));
  }

  /** Runs what may block on the database. */
  public void blocking(Runnable task) {
    blocking.execute(task);
  }

  public long nanos() {
    return loop.nanoTime();
  }
}
