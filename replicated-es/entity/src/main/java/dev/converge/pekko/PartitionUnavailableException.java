package dev.converge.pekko;

import dev.converge.crdt.internal.InternalApi;

/** Thrown when a request needs a partition that is not open on this node. Nothing was written. */
public final class PartitionUnavailableException extends EntityUnavailableException {
  private static final long serialVersionUID = 1L;

  private final int partition;

  /** Creates the exception; {@code cause} says why the partition is not open. */
  public PartitionUnavailableException(int partition, String cause) {
    super(
        "partition " + partition + " is unavailable: " + cause + "; retry, or use another node",
        null);
    this.partition = partition;
  }

  @InternalApi
  public PartitionUnavailableException(String message, int partition) {
    super(message, null);
    this.partition = partition;
  }

  /** Returns the number of the partition. */
  public int partition() {
    return partition;
  }
}
