package dev.converge.node.sync.partition;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReadLevel;
import dev.converge.replica.entity.LocalBatch;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** A partition that is open in this process, so that commands can run in it. */
public interface HostedPartition extends GatewayPartition {
  <C, E, S> EntityRef<C, E, S> entity(EntityType<C, E, S> type, String id);

  /** Works like {@link LocalBatch#run}, and returns the response of each part. */
  CompletionStage<List<EntityAnswer<?>>> run(List<LocalBatch.Part<?, ?, ?>> batch);

  /** Returns whether the journal has events at these positions, and they all bear that author. */
  CompletionStage<Boolean> isWrittenBy(VersionVector rows, String author);

  @Override
  default <S> CompletionStage<EntityAnswer<S>> read(
      EntityType<?, ?, S> type, String id, ReadLevel level, Duration limit) {
    return entity(type, id).get(level, limit);
  }

  /**
   * Works like {@link #finalTo}, but returns 0 while the writes of a suspended member may still
   * return.
   */
  default long completeTo() {
    return finalTo();
  }
}
