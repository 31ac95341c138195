package dev.converge.node.sync.partition;

import java.util.function.Predicate;

/** The events in partitions that affect the sessions of a gateway. */
public interface PartitionEvents {
  /** For a host whose sessions follow their partitions through a mirror. */
  PartitionEvents NONE = new PartitionEvents() {};

  /** Is called just before a partition opens, which may have lost history. */
  default void opening(int partition) {}

  /** Reviews the sessions of devices that may have been revoked or re-enrolled. */
  default void review(Predicate<String> devices) {}

  /** Reviews the devices whose entries are in a partition. */
  default void reviewPartition(int partition) {}
}
