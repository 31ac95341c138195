package dev.converge.node.sync;

import dev.converge.pekko.partition.PartitionLayout;
import java.util.function.Predicate;

/** What a gateway has to be told about its partitions. */
interface PartitionEvents {
  /** For a host whose sessions follow their partitions through a {@link PartitionMirror}. */
  PartitionEvents NONE = new PartitionEvents() {};

  static PartitionEvents of(Gateway gateway, PartitionLayout layout) {
    return new PartitionEvents() {
      @Override
      public void opening(int partition) {
        gateway.opening(partition);
      }

      @Override
      public void review(Predicate<String> devices) {
        gateway.review(devices);
      }

      @Override
      public void reviewPartition(int partition) {
        gateway.review(device -> layout.partitionOf(device) == partition);
      }
    };
  }

  /** See {@link Gateway#opening}. */
  default void opening(int partition) {}

  /** See {@link Gateway#review}. */
  default void review(Predicate<String> devices) {}

  /** Reviews the devices whose entries are in a partition. */
  default void reviewPartition(int partition) {}
}
