package dev.converge.multinode.suite;

import dev.converge.client.Command;
import dev.converge.client.ConvergeClient;
import dev.converge.client.OutcomeUnknownException;
import dev.converge.client.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Many users of one Java client, each with one call after the other. */
final class CallLoad {
  private static final int USERS = 16;
  private static final int CALLS_A_SESSION = 50;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** A stand-in for the number of an operation that may count any number of times. */
  static final int UNCOUNTED = -1;

  /** A key that changes all the time. */
  static final String TICKING = "ticking";

  final CallTally store = new CallTally("called");
  final CallTally entities = new CallTally("called");
  final AtomicInteger calls = new AtomicInteger();
  final AtomicInteger succeeded = new AtomicInteger();
  final AtomicInteger unknown = new AtomicInteger();

  /** Failures that did not report an unknown outcome. */
  final Queue<Throwable> others = new ConcurrentLinkedQueue<>();

  private final ConvergeClient client;
  private final int enough;
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean mayEnd;

  /**
   * @param enough how many calls at least
   */
  CallLoad(ConvergeClient client, int enough, long seed) {
    this.client = client;
    this.enough = enough;
    for (int user = 0; user < USERS; user++) {
      Random random = new Random(seed * USERS + user);
      threads.add(new Thread(() -> run(random), "user-" + user));
    }
  }

  void start() {
    threads.forEach(Thread::start);
  }

  boolean hasEnough() {
    return calls.get() >= enough;
  }

  /** Ends as soon as there are enough calls. */
  void join() throws InterruptedException {
    mayEnd = true;
    for (Thread thread : threads) {
      thread.join();
    }
  }

  private void run(Random random) {
    ConvergeClient user = client;
    for (int call = 0; !mayEnd || !hasEnough(); call++) {
      if (call % CALLS_A_SESSION == 0) {
        user = client.newSession();
      }
      if (hasEnough()) {
        LockSupport.parkNanos(PAUSE_NANOS); // until the faults are through
      }
      int dice = random.nextInt(10);
      if (dice < 6) {
        int operation = store.next();
        count(
            store,
            operation,
            user.store().increment(store.key(operation), store.amount(operation)));
      } else if (dice < 9) {
        int operation = entities.next();
        count(
            entities,
            operation,
            user.entities("counter")
                .run(
                    entities.key(operation),
                    Command.of("increment").with("by", entities.amount(operation)),
                    dice == 6 ? Write.MAJORITY : Write.LOCAL));
      } else if (call % 2 == 0) {
        count(store, UNCOUNTED, user.store().increment(TICKING, 1));
      } else {
        count(store, UNCOUNTED, user.store().get(TICKING));
      }
    }
  }

  private void count(CallTally tally, int operation, CompletionStage<?> call) {
    calls.incrementAndGet();
    try {
      call.toCompletableFuture().join();
      succeeded.incrementAndGet();
      tally.succeeded(operation);
    } catch (CompletionException e) {
      if (e.getCause() instanceof OutcomeUnknownException) {
        unknown.incrementAndGet();
        tally.isUnknown(operation);
      } else {
        others.add(e.getCause());
        tally.wasRefused(operation);
      }
    }
  }
}
