package dev.converge.replica.region;

import dev.converge.replica.Partition;
import dev.converge.replica.hosting.PartitionEntities;
import dev.converge.replica.hosting.PartitionView;
import dev.converge.replica.remote.Region;
import dev.converge.replica.threads.Failures;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The route from a worker to one partition: direct while it is hosted here, and otherwise a remote
 * call. Thread-safe; nothing blocks.
 */
record PartitionRoute(PartitionCalls calls, int number) {
  /** Runs a read or an idempotent request, which follows a partition that leaves meanwhile. */
  <T> CompletionStage<T> read(
      Function<PartitionEntities, CompletionStage<T>> local, Supplier<CompletionStage<T>> remote) {
    Partition open = calls.partitions().find(number).orElse(null);
    if (open == null) {
      return Failures.attempt(remote);
    }
    return Failures.attempt(() -> local.apply(open.entities().own()))
        .exceptionallyCompose(
            error -> calls.hasClosed(open) ? remote.get() : CompletableFuture.failedFuture(error));
  }

  /** Works like {@link #read} for a query that blocks; a call begins at once. */
  <T> Supplier<T> query(
      Function<PartitionEntities, Supplier<T>> local, Supplier<CompletionStage<T>> remote) {
    Partition open = calls.partitions().find(number).orElse(null);
    if (open == null) {
      CompletionStage<T> begun = Failures.attempt(remote);
      return () -> PartitionView.await(begun);
    }
    return () -> {
      try {
        if (!calls.hasClosed(open)) {
          return local.apply(open.entities().own()).get();
        }
      } catch (RuntimeException e) {
        if (!calls.hasClosed(open)) {
          throw e;
        }
      }
      return PartitionView.await(remote.get());
    };
  }

  /** Runs a write. Here, it delays a handover; if one has begun, the write awaits the new host. */
  <T> CompletionStage<T> write(
      Function<PartitionEntities, CompletionStage<T>> local, Supplier<CompletionStage<T>> remote) {
    Region.Hold hold = calls.region().hold(number).orElse(null);
    if (hold == null) {
      return Failures.attempt(remote);
    }
    Optional<Partition> open = calls.partitions().find(number);
    if (open.isEmpty()) {
      hold.close();
      return Failures.attempt(remote);
    }
    return Failures.attempt(() -> local.apply(open.get().entities().own()))
        .whenComplete((_, _) -> hold.close());
  }
}
