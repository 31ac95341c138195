package dev.converge.node.sync;

import dev.converge.pekko.threads.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Repeats a long poll from its start until it is closed. Thread-safe. */
final class PollLoop implements AutoCloseable {
  /** Lets the changes of a busy partition gather. */
  private static final Duration PAUSE = Duration.ofMillis(5);

  private static final Duration RETRY = Duration.ofMillis(200);

  private final Supplier<CompletionStage<?>> poll;
  private final Scheduler scheduler;
  private final AtomicBoolean isStarted = new AtomicBoolean();
  private volatile boolean isClosed;

  PollLoop(Supplier<CompletionStage<?>> poll, Executor executor) {
    this.poll = poll;
    this.scheduler = Scheduler.on(executor);
  }

  /** Begins to poll, unless it does so already. */
  void start() {
    if (!isStarted.get() && !isStarted.getAndSet(true)) {
      run();
    }
  }

  private void run() {
    if (!isClosed) {
      var unused =
          CompletableFuture.allOf()
              .thenCompose(now -> poll.get().thenApply(done -> PAUSE))
              .exceptionally(error -> RETRY)
              .thenAccept(pause -> scheduler.later(pause, this::run));
    }
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
