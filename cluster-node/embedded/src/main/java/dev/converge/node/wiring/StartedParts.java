package dev.converge.node.wiring;

import dev.converge.node.ConvergeNode;
import dev.converge.replica.logging.Loggers;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;

/** The running parts of a node, which stop in the reverse order of their start. Not thread-safe. */
public final class StartedParts {
  public static final Duration STEP_LIMIT = Duration.ofSeconds(5);
  private static final Logger LOG = Loggers.of(ConvergeNode.class);

  private final String node;
  private final Deque<Part> parts = new ArrayDeque<>();

  private record Part(String name, Stop stop) {}

  public interface Stop {
    void run() throws InterruptedException, ExecutionException, TimeoutException;
  }

  public StartedParts(String node) {
    this.node = node;
  }

  public void add(String name, Stop stop) {
    parts.push(new Part(name, stop));
  }

  /** Returns the names of the parts, in the order in which they stop. */
  public List<String> names() {
    return parts.stream().map(Part::name).toList();
  }

  /** Stops all parts, even if some fail to stop. */
  public void stop() {
    while (!parts.isEmpty()) {
      Part part = parts.pop();
      try {
        part.stop().run();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        LOG.warn("{}: interrupted while stopping {}", node, part.name());
      } catch (ExecutionException | TimeoutException | RuntimeException e) {
        LOG.warn("{}: {} did not stop cleanly: {}", node, part.name(), e.toString());
      }
    }
  }

  public static void await(CompletionStage<?> stage)
      throws InterruptedException, ExecutionException, TimeoutException {
    stage.toCompletableFuture().get(STEP_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
  }
}
