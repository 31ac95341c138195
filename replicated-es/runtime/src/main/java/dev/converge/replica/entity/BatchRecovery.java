package dev.converge.replica.entity;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.internal.fold.UserCode;
import dev.converge.entity.internal.ExampleEntity;
import dev.converge.entity.internal.types.Keys;
import dev.converge.escrow.Escrow;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.replica.replication.LostWrite;
import dev.converge.replica.wire.Erased;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Writes a lost batch of a former incarnation again, as one batch of this replica. */
public final class BatchRecovery {
  private BatchRecovery() {}

  /** Returns what the lost writes of an entity wait for. */
  public static LostWrite.Dependence dependenceOf(EntityRuntime runtime, String key) {
    EntityType<?, ?, ?> type = runtime.types().get(Keys.typeOf(key));
    if (type == null || type.isLinearizable()) {
      return LostWrite.Dependence.ORDER_AND_BATCH;
    } else if (Escrow.is(type)) {
      return LostWrite.Dependence.NONE;
    }
    try {
      ReplicatedEntity<?, ?, ?> example = ExampleEntity.of(type.factory());
      return example.commutes() && !example.usesContext()
          ? LostWrite.Dependence.BATCH
          : LostWrite.Dependence.ORDER_AND_BATCH;
    } catch (Throwable e) {
      UserCode.rethrowIfFatal(e);
      return LostWrite.Dependence.ORDER_AND_BATCH; // the alarm has the failure of the same code
    }
  }

  /** See {@link dev.converge.replica.membership.state.ReplicasHost#recover(List)}. */
  public static CompletionStage<Map<String, List<Dot>>> run(
      EntityRuntime runtime, List<LostWrite> all) {
    List<LostWrite> parts =
        all.stream()
            .filter(it -> !runtime.isErased(it.key()) && !Erased.isErased(it.events().get(0)))
            .toList();
    parts.forEach(part -> runtime.recoveredType(part.key()));
    BatchCoordinator coordinator =
        new BatchCoordinator(runtime, parts.stream().map(LostWrite::key).toList());
    List<CompletableFuture<EntityAnswer<Object>>> responses = new ArrayList<>();
    for (LostWrite part : parts) {
      int index = responses.size();
      responses.add(
          runtime
              .recover(part, work -> coordinator.submit(index, work))
              .whenComplete((_, error) -> coordinator.abortIf(error != null, index))
              .toCompletableFuture());
    }
    return coordinator
        .outcome(responses)
        .thenApply(answers -> {
          Map<String, List<Dot>> written = new HashMap<>();
          for (int i = 0; i < parts.size(); i++) {
            written.put(parts.get(i).key(), answers.get(i).written());
          }
          return written;
        });
  }
}
