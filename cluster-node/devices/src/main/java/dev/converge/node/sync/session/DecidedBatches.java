package dev.converge.node.sync.session;

import dev.converge.edge.protocol.Frame;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Deduplicates a session's batches by caching their verdicts. Committed writes are found again by
 * their names; other verdicts are kept as long as their batch could still be accepted. Thread-safe.
 */
public final class DecidedBatches {
  /** Far more than a device sends within the time of a batch. */
  private static final int MOST = 100;

  private static final int VERDICT_BYTES = 100;

  private record Batch(long until, int writes, CompletableFuture<Frame.Verdicts> result) {}

  private final Map<Long, Batch> batches = new HashMap<>();
  private long highest = -1;

  /**
   * Returns the cached verdicts of a batch, or runs it.
   *
   * @param now the cluster's time
   * @param run receives whether the batch may have run before
   */
  public CompletionStage<Frame.Verdicts> once(
      Frame.Write write, long now, Function<Boolean, CompletionStage<Frame.Verdicts>> run) {
    CompletableFuture<Frame.Verdicts> result = new CompletableFuture<>();
    boolean isDuplicate;
    synchronized (this) {
      boolean isFull = batches.size() >= MOST;
      batches
          .values()
          .removeIf(batch -> (isFull || batch.until() < now) && batch.result().isDone());
      Batch before =
          batches.putIfAbsent(
              write.batch(), new Batch(write.until(), write.items().size(), result));
      if (before != null) {
        return before.result();
      }
      isDuplicate = write.batch() <= highest;
      highest = Math.max(highest, write.batch());
    }
    run.apply(isDuplicate)
        .whenComplete((verdicts, error) -> {
          if (error != null) {
            forget(write.batch());
            result.completeExceptionally(error);
            return;
          }
          if (verdicts.items().stream().allMatch(verdict -> verdict.place() != null)) {
            forget(write.batch());
          }
          result.complete(verdicts);
        });
    return result;
  }

  /** Returns the estimated heap of the verdicts that are kept. */
  synchronized long bytes() {
    return batches.values().stream().mapToLong(Batch::writes).sum() * VERDICT_BYTES;
  }

  private synchronized void forget(long batch) {
    batches.remove(batch);
  }
}
