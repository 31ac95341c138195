package dev.converge.node.testing;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** The one timeout of tests that are not about time. {@code -Dtests.await=SECONDS} changes it. */
public final class Waits {
  /** Only a failing test waits this long, so it can exceed any pause of a busy machine. */
  public static final Duration LIMIT = Duration.ofSeconds(Long.getLong("tests.await", 90));

  private Waits() {}

  public static ConditionFactory await(String what) {
    return Awaitility.await(what)
        .atMost(LIMIT)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(25));
  }

  /** Returns the result of a stage, or throws its {@code CompletionException}. */
  public static <T> T done(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
  }

  /** Runs each client on a thread of its own, and waits for all. */
  public static void inParallel(int clients, IntConsumer client) {
    IntStream.range(0, clients)
        .mapToObj(it ->
            CompletableFuture.runAsync(() -> client.accept(it), task -> new Thread(task).start()))
        .toList()
        .forEach(Waits::done);
  }
}
