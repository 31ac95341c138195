package dev.converge.node.http.listener;

import dev.converge.node.http.message.RequestContent;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The body of a request while it arrives. Pieces wait until the request is admitted and reads them.
 * Confined to the connection's thread, except for {@link #read}.
 */
final class IncomingBody implements RequestContent {
  private final EventExecutor thread;
  private final long length;
  private final Runnable wanted;
  private final List<byte[]> waiting = new ArrayList<>(1);
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private @Nullable Consumer<byte[]> reader;
  private boolean isComplete;

  /** {@code wanted} runs when the reading begins, if more is to come. */
  IncomingBody(EventExecutor thread, long length, Runnable wanted) {
    this.thread = thread;
    this.length = length;
    this.wanted = wanted;
  }

  @Override
  public long length() {
    return length;
  }

  /** Returns the same content, without any waiting if it has arrived in one piece. */
  RequestContent simplified() {
    return isComplete && waiting.size() <= 1
        ? RequestContent.of(waiting.isEmpty() ? new byte[0] : waiting.remove(0))
        : this;
  }

  boolean isComplete() {
    return isComplete;
  }

  /** Returns whether pieces wait for a reader, so that the connection should read no more. */
  boolean isBlocked() {
    return !waiting.isEmpty() && !isComplete;
  }

  void add(byte[] piece, boolean isLast) {
    isComplete = isLast;
    if (piece.length > 0 && !ended.isDone()) {
      waiting.add(piece);
    }
    deliver();
  }

  void fail(Exception why) {
    waiting.clear();
    ended.completeExceptionally(why);
  }

  @Override
  public CompletionStage<Void> read(Duration limit, Consumer<byte[]> pieces) {
    thread.execute(() -> begin(limit, pieces));
    return ended;
  }

  private void begin(Duration limit, Consumer<byte[]> pieces) {
    reader = pieces;
    deliver();
    if (!ended.isDone()) {
      Future<?> timer =
          thread.schedule(
              () -> fail(new TimeoutException()), limit.toNanos(), TimeUnit.NANOSECONDS);
      ended.whenComplete((_, _) -> timer.cancel(false));
      wanted.run();
    }
  }

  private void deliver() {
    if (reader == null) {
      return;
    }
    try {
      waiting.forEach(reader);
      waiting.clear();
    } catch (RuntimeException e) {
      fail(e);
    }
    if (isComplete) {
      ended.complete(null);
    }
  }
}
