package dev.converge.multinode.kubernetes;

import dev.converge.multinode.suite.JsonHttp.Answer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Local and majority writes, without retries, to each pod that passes its readiness probe. */
final class ServiceLoad {
  static final String COUNTER = "load";

  /** The probe of the manifests, with Kubernetes' default threshold. */
  private static final long PROBE_MILLIS = 2_000;

  private static final int FAILURE_THRESHOLD = 3;
  private static final long WRITE_PAUSE_MILLIS = 500;

  private final ScheduledThreadPoolExecutor threads = new ScheduledThreadPoolExecutor(16);
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private final AtomicInteger acknowledged = new AtomicInteger();
  private long lastMajorityWrite = System.nanoTime();
  private long longestPause;
  private Instant pauseEnd = Instant.now();

  /** The outcome of a load. */
  record Result(int acknowledged, List<String> failures, Duration longestPause, Instant pauseEnd) {}

  private interface Step {
    void run() throws InterruptedException;
  }

  void add(Pod pod) {
    AtomicInteger failedProbes = new AtomicInteger(FAILURE_THRESHOLD);
    repeat(
        PROBE_MILLIS,
        () -> {
          if (pod.process().isAlive() && pod.isReady()) {
            failedProbes.set(0);
          } else {
            failedProbes.incrementAndGet();
          }
        });
    repeat(
        WRITE_PAUSE_MILLIS,
        () -> {
          if (failedProbes.get() < FAILURE_THRESHOLD
              && write(pod, "")
              && write(pod, "?write=majority")) {
            endPause();
          }
        });
  }

  private void repeat(long pauseMillis, Step step) {
    threads.scheduleWithFixedDelay(
        () -> {
          try {
            step.run();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        },
        0,
        pauseMillis,
        TimeUnit.MILLISECONDS);
  }

  private boolean write(Pod pod, String query) throws InterruptedException {
    try {
      Answer answer = pod.increment(COUNTER, query);
      answer.expectSuccess();
      acknowledged.incrementAndGet();
      return true;
    } catch (IOException | RuntimeException e) {
      failures.add(Instant.now() + " " + pod + query + ": " + e);
      return false;
    }
  }

  private synchronized void endPause() {
    long now = System.nanoTime();
    if (now - lastMajorityWrite > longestPause) {
      longestPause = now - lastMajorityWrite;
      pauseEnd = Instant.now();
    }
    lastMajorityWrite = now;
  }

  /** Ends the load, and waits for the requests in flight. */
  Result stop() throws InterruptedException {
    endPause();
    threads.shutdown();
    if (!threads.awaitTermination(1, TimeUnit.MINUTES)) {
      failures.add("a request is still in flight");
    }
    synchronized (this) {
      return new Result(
          acknowledged.get(), List.copyOf(failures), Duration.ofNanos(longestPause), pauseEnd);
    }
  }
}
