package dev.converge.node.sync;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Repeats a long poll from its start until it is closed. Thread-safe. */
final class PollLoop implements AutoCloseable {
  /** Lets the changes of a busy partition gather. */
  private static final long PAUSE_MILLIS = 5;

  private static final long RETRY_MILLIS = 200;

  private final Supplier<CompletionStage<?>> poll;
  private final Executor executor;
  private final AtomicBoolean isStarted = new AtomicBoolean();
  private volatile boolean isClosed;

  PollLoop(Supplier<CompletionStage<?>> poll, Executor executor) {
    this.poll = poll;
    this.executor = executor;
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
              .thenCompose(now -> poll.get().thenApply(done -> PAUSE_MILLIS))
              .exceptionally(error -> RETRY_MILLIS)
              .thenAccept(
                  pause ->
                      CompletableFuture.delayedExecutor(pause, TimeUnit.MILLISECONDS, executor)
                          .execute(this::run));
    }
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
