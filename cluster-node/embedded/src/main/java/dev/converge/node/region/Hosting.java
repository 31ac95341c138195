package dev.converge.node.region;

import java.util.concurrent.CompletionStage;

/** The partitions of a worker, as its cluster places them. Thread-safe; nothing blocks. */
public interface Hosting {
  /** Opens a partition in the background, and opens it again whenever it fails. */
  void assign(int partition);

  /** Closes a partition, and completes when its lease is released. */
  CompletionStage<Void> revoke(int partition);

  /** Returns whether a partition is open under a valid lease, and ready for requests. */
  boolean isServing(int partition);
}
