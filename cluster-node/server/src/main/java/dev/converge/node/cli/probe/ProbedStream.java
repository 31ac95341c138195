package dev.converge.node.cli.probe;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.client.ConvergeClient;
import dev.converge.client.Subscription;
import dev.converge.replica.threads.Scheduler;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The latest value of one probed subject on one node, and its arrival time. Thread-safe. */
final class ProbedStream implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(200);

  /** Subscribes to the value of a subject. */
  interface Watch {
    Subscription start(ConvergeClient client, Consumer<JsonNode> listener);
  }

  private final Watch watch;
  private final Consumer<Duration> connected;
  private final ConvergeClient client;

  /** Guarded by this, like the following fields. */
  private @Nullable JsonNode last;

  private long lastAt;
  private long connectingSince;
  private boolean isConnecting;

  /**
   * Subscribes.
   *
   * @param node the builder of a client for one node
   * @param connected receives the time from the start of each connection to its first event
   */
  ProbedStream(ConvergeClient.Builder node, Watch watch, Consumer<Duration> connected) {
    this.watch = watch;
    this.connected = connected;
    this.client = node.onConnect(_ -> connects()).build();
    subscribe();
  }

  /** A probe must outlive a rejection such as 401, which ends a subscription. */
  private void subscribe() {
    watch
        .start(client, this::received)
        .ended()
        .whenComplete((_, rejection) -> {
          if (rejection != null) {
            Scheduler.common().later(PAUSE, this::subscribe);
          }
        });
  }

  private synchronized void connects() {
    connectingSince = System.nanoTime();
    isConnecting = true;
  }

  private synchronized void received(JsonNode value) {
    last = value;
    lastAt = System.nanoTime();
    if (isConnecting) {
      isConnecting = false;
      connected.accept(Duration.ofNanos(lastAt - connectingSince));
    }
    notifyAll();
  }

  /**
   * Waits for a value.
   *
   * @param end the deadline, by {@link System#nanoTime}
   * @return its arrival time, by the same clock; 0 if it did not arrive before {@code end}
   */
  synchronized long await(Predicate<JsonNode> wanted, long end) throws InterruptedException {
    while (last == null || !wanted.test(last)) {
      long left = end - System.nanoTime();
      if (left <= 0) {
        return 0;
      }
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
    return lastAt;
  }

  @Override
  public void close() {
    client.close();
  }
}
