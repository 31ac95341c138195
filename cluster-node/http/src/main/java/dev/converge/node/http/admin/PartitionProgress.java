package dev.converge.node.http.admin;

import dev.converge.node.cluster.internal.PartitionRemarks;
import dev.converge.node.http.Problem;
import dev.converge.node.json.Json;
import dev.converge.replica.membership.state.MembershipException;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/** The outcome of an operator's action that runs in each partition. Thread-safe. */
final class PartitionProgress {
  /** A partition's own timeout has the better message, but it ends when the partition closes. */
  private static final Duration GRACE = Duration.ofSeconds(2);

  private final String action;
  private final int count;
  private final Set<String> nodes;
  private final Map<Integer, Throwable> failures = new TreeMap<>();

  /**
   * Begins without failures.
   *
   * @param action the subject of the error message, such as {@code the retirement}
   * @param nodes the node names that may occur in failures
   */
  PartitionProgress(String action, int count, Set<String> nodes) {
    this.action = action;
    this.count = count;
    this.nodes = nodes;
  }

  /** Runs a step in all partitions at once, and fails with a problem unless all succeed. */
  CompletionStage<Void> run(Duration limit, IntFunction<CompletionStage<?>> step) {
    List<CompletableFuture<?>> running = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int number = i;
      running.add(
          step.apply(number)
              .thenApply(_ -> true)
              .toCompletableFuture()
              .orTimeout(limit.plus(GRACE).toMillis(), TimeUnit.MILLISECONDS)
              .exceptionally(error -> {
                failed(number, error);
                return false;
              }));
    }
    return CompletableFuture.allOf(running.toArray(new CompletableFuture<?>[0]))
        .thenRun(() -> {
          Optional<Problem> problem = problem();
          if (problem.isPresent()) {
            throw problem.get();
          }
        });
  }

  synchronized void failed(int partition, Throwable error) {
    failures.put(partition, Failures.cause(error));
  }

  /**
   * Returns the response for an incomplete action: 409 if every remaining partition refused it, and
   * 503 if repeating it unchanged may help.
   */
  synchronized Optional<Problem> problem() {
    if (failures.isEmpty()) {
      return Optional.empty();
    }
    PartitionRemarks causes = new PartitionRemarks(count, nodes);
    failures.forEach((number, error) ->
        causes.add(
            new PartitionId(number, count),
            Objects.requireNonNullElse(error.getMessage(), "there was no response in time")));
    String detail =
        (action + " succeeded in " + (count - failures.size()) + " of " + count + " partitions; ")
            + String.join("; ", causes.lines())
            + ". Remove the cause and repeat the request to resume";
    boolean isRefused = failures.values().stream().allMatch(MembershipException.class::isInstance);
    Problem problem = isRefused ? Problem.conflict(detail) : Problem.unavailable(detail);
    return Optional.of(
        problem.with("pendingPartitions", Json.tree(List.copyOf(failures.keySet()))));
  }
}
