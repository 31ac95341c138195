package dev.converge.pekko.entity;

import dev.converge.crdt.clock.Dot;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.replication.LostWrite;
import dev.converge.pekko.wire.Erased;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Writes a lost batch of a former incarnation again, as one batch of this replica. */
public final class BatchRecovery {
  private BatchRecovery() {}

  /** See {@link dev.converge.pekko.membership.ReplicasHost#recover(List)}. */
  public static CompletionStage<Map<String, List<Dot>>> run(
      EntityRuntime runtime, List<LostWrite> all) {
    List<LostWrite> parts =
        all.stream()
            .filter(it -> !runtime.isErased(it.key()) && !Erased.isErased(it.events().get(0)))
            .toList();
    parts.forEach(part -> runtime.recoveredType(part.key()));
    BatchCoordinator coordinator =
        new BatchCoordinator(runtime, parts.stream().map(LostWrite::key).toList());
    CompletionStage<Map<String, List<Dot>>> written =
        CompletableFuture.completedFuture(new HashMap<>());
    for (int i = 0; i < parts.size(); i++) {
      LostWrite part = parts.get(i);
      written =
          written.thenCombine(
              recover(runtime, part, coordinator, i),
              (dots, answer) -> {
                dots.put(part.key(), answer.written());
                return dots;
              });
    }
    return written;
  }

  private static CompletionStage<EntityAnswer<Object>> recover(
      EntityRuntime runtime, LostWrite part, BatchCoordinator coordinator, int index) {
    CompletableFuture<EntityAnswer<Object>> response = new CompletableFuture<>();
    RecoveredWrites.notLater(
            runtime,
            runtime.recoveredType(part.key()),
            part.key(),
            part.events().get(0),
            part.seen())
        .whenComplete(
            (notLater, error) -> {
              if (error != null) {
                response.completeExceptionally(error);
                return;
              }
              coordinator.submit(
                  index,
                  new EntityMsg.Recover(
                      part.events(),
                      part.name(),
                      part.seen(),
                      notLater,
                      response,
                      new AtomicBoolean()));
            });
    return response
        .orTimeout(runtime.settings().askTimeout().toMillis(), TimeUnit.MILLISECONDS)
        .whenComplete((answer, error) -> coordinator.abortIf(error != null, index));
  }
}
