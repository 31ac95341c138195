package dev.converge.replica.entity.hooks;

import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.WriteLevelNotReachedException;
import dev.converge.pekko.batch.Batch;
import dev.converge.replica.entity.EntityResources;
import dev.converge.replica.entity.EntityRuntime;
import dev.converge.replica.entity.LocalBatch;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Runs the batches of reactions. */
final class StepBatches {
  private StepBatches() {}

  /** Runs a batch that has passed {@link LocalBatch#check}, and fails like {@link Entities#run}. */
  static CompletionStage<List<EntityAnswer<?>>> run(
      EntityRuntime own, Batch batch, RunOptions options) {
    EntityResources.View shared = own.shared();
    // A closing partition waits for its reactions, and is no longer found by the router.
    if (!shared.isInPartition(batch.parts().getFirst().id())) {
      return shared.router().run(batch, options).thenApply(Batch.Result::answers);
    }
    return LocalBatch.run(own, shared.partition(), LocalBatch.partsOf(batch.parts(), options))
        .handle((outcome, error) -> {
          if (error != null) {
            throw new CompletionException(Entities.unwrapped(error));
          }
          if (outcome.late() != null) {
            throw new WriteLevelNotReachedException(outcome.late(), outcome.answers().getFirst());
          }
          return outcome.answers();
        });
  }
}
