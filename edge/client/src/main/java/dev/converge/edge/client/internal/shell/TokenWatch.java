package dev.converge.edge.client.internal.shell;

import dev.converge.edge.client.core.Phase;
import dev.converge.edge.client.core.Settings;
import dev.converge.edge.client.internal.threads.Threads;
import dev.converge.edge.protocol.internal.Filter;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A poll of the application's token supplier, with back-off, while a subscription is denied. It has
 * its own thread, because the supplier may block. Thread-safe.
 */
public final class TokenWatch {
  private final BearerToken token;
  private final Settings settings;
  private final Supplier<Phase> phase;
  private final Runnable reconnect;
  private final ScheduledThreadPoolExecutor timer = Threads.single("converge-token");

  private List<Filter> denied = List.of();
  private int checks;
  private @Nullable ScheduledFuture<?> next;

  /** Creates a watch for the transport's token; {@code reconnect} runs when it has changed. */
  public TokenWatch(
      BearerToken token, Settings settings, Supplier<Phase> phase, Runnable reconnect) {
    this.token = token;
    this.settings = settings;
    this.phase = phase;
    this.reconnect = reconnect;
  }

  /**
   * Records the denials of a welcome. The back-off continues if a new token has changed nothing.
   */
  public synchronized void welcomed(List<Filter> nowDenied) {
    if (!nowDenied.equals(denied)) {
      denied = nowDenied;
      checks = 0;
      schedule();
    }
  }

  private synchronized void schedule() {
    if (next != null) {
      next.cancel(false);
    }
    if (!denied.isEmpty() && !timer.isShutdown()) {
      long wait = settings.backoff(++checks, ThreadLocalRandom.current().nextDouble());
      next = timer.schedule(this::check, wait, TimeUnit.MILLISECONDS);
    }
  }

  private void check() {
    // A reconnection would interrupt a sync, and an offline device gets a new token anyway.
    if (phase.get() == Phase.IDLE && token.hasChanged()) {
      reconnect.run();
    }
    schedule();
  }

  public synchronized void close() {
    timer.shutdownNow();
  }
}
