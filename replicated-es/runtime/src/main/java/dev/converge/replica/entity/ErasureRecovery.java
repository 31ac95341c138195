package dev.converge.replica.entity;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.pekko.Erasure;
import dev.converge.replica.journal.ErasedException;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.wire.Erased;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Writes the erasure record of a former incarnation again. */
final class ErasureRecovery {
  private ErasureRecovery() {}

  /**
   * Returns the dot of the new record, or the former one if the entity has a record already. After
   * a return in place, the entity is erased without a record, and no processor can be loaded for
   * it.
   */
  static CompletionStage<Dot> run(EntityRuntime runtime, String key, EventRecord former) {
    String reason = Erasure.of(former).reason();
    if (!runtime.isErased(key)) {
      return runtime.erase(key, reason).thenApply(EventRecord::dot);
    }
    return runtime
        .dots(key)
        .thenCompose(dots -> {
          Dot dot = new Dot(runtime.self(), dots.get(runtime.self()) + 1);
          EventRecord record =
              Erased.record(dot, runtime.clock().now(), CausalContext.of(dots), reason);
          return runtime.log().write(key, List.of(record)).thenApply(_ -> dot);
        })
        .exceptionallyCompose(error ->
            Failures.cause(error) instanceof ErasedException
                ? CompletableFuture.completedFuture(former.dot())
                : CompletableFuture.failedFuture(error));
  }
}
