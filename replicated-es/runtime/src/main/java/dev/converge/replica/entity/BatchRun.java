package dev.converge.replica.entity;

import java.util.function.Consumer;

/** The receiver of the writes of one batch. Thread-safe. */
sealed interface BatchRun permits BatchCoordinator, DecidedBatch {
  /** The value of {@link #failedPart} while no part has failed before the decision. */
  int NONE = -1;

  /** Accepts the write of one part. The batch starts with the last. */
  void submit(int part, EntityMsg.Write write);

  /** Ends the batch because a part has failed, unless its events are already being stored. */
  void abortIf(boolean hasFailed, int part);

  /** Returns the part because of which nothing was written, or {@link #NONE}. */
  int failedPart();

  /** The receiver of one part's write. */
  record Slot(BatchRun batch, int part) implements Consumer<EntityMsg.Write> {
    @Override
    public void accept(EntityMsg.Write write) {
      batch.submit(part, write);
    }
  }
}
