package dev.converge.node.timer;

import dev.converge.node.index.internal.IndexDefinition;
import dev.converge.pekko.EntityType;
import dev.converge.replica.Partition;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** A command for the entities of one type, whose due times are in an index. Thread-safe. */
interface DueWork {
  EntityType<?, ?, ?> type();

  /** Returns a name that is unique within the type. */
  String name();

  IndexDefinition index();

  /** Returns whether attempts may be made in a partition at present. */
  default boolean isReady(Partition partition) {
    return true;
  }

  /** Checks the entity's state, and runs the commands that are due. Never fails. */
  CompletionStage<Firing.Attempt> attempt(PartitionTimers in, DueTimer entry, Instant now);

  /**
   * Returns the result of an attempt if the entity still has its due time. For an attempt of which
   * only the {@linkplain IdleTimers#MARK mark} is left, returns one for the earliest due item.
   */
  CompletionStage<Optional<Firing.Result>> stillDue(
      Partition partition, String id, Firing.Result attempted, Instant now);
}
