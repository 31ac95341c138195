package dev.converge.engine.internal.replica;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.internal.causal.CarelessBuffer;
import dev.converge.engine.internal.fold.FoldCheckpoint;
import dev.converge.engine.internal.fold.FoldOptions;
import dev.converge.engine.internal.sync.SyncLimits;

/** Replicas broken on purpose, to see that the simulation notices. */
public final class BrokenReplicas {
  private BrokenReplicas() {}

  /** Delivers events before what they depend on. */
  public static <S, E> EntityReplica<S, E> withoutCausalCheck(
      ReplicaId self, EntityModel<S, E> model, int bufferCapacity, SyncLimits<E> limits) {
    return new EntityReplica<>(
        self,
        model,
        limits,
        FoldOptions.DEFAULT,
        FoldCheckpoint.empty(model),
        known -> new CarelessBuffer<>(bufferCapacity, known));
  }
}
