package dev.converge.pekko.batch;

import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.RefusalCodes;

/**
 * Thrown when one part of a {@link Batch} fails, so that no part was written. The cause is the
 * exception with which that command would have failed by itself, and the code is the cause's.
 */
public final class BatchRefusedException extends CommandRefusedException {
  private static final long serialVersionUID = 1L;

  private final int part;
  private final RuntimeException failure;

  /**
   * Creates the exception.
   *
   * @param entity the part's entity, as {@code type/id}
   */
  public BatchRefusedException(int part, String entity, RuntimeException failure) {
    super(
        RefusalCodes.of(failure),
        "part %s of the batch (%s) failed, so nothing was written: %s"
            .formatted(part, entity, failure.getMessage()));
    this.part = part;
    this.failure = failure;
  }

  /** Returns the position of the part that failed, from 0. */
  public int part() {
    return part;
  }

  @Override
  public synchronized RuntimeException getCause() {
    return failure;
  }
}
