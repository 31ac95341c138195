package dev.converge.replica.connection;

import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;

/**
 * The assignment of channels to partitions, which is part of the wire format. A partition has two
 * channels: 0 and 1 if it is the only one, and otherwise 64 + n and 128 + n. The others belong to
 * the node.
 */
final class ChannelNumbers {
  /** Stands for the node in place of a partition's number. */
  static final int NODE = -1;

  /** The channel on which a worker tells the link addresses of its region. Nodes ignore it. */
  static final int WORKERS = 3;

  private static final int EACH = 2;

  private ChannelNumbers() {}

  /** Returns a partition's first or second channel, for an {@code index} of 0 or 1. */
  static int of(PartitionId partition, int index) {
    if (index < 0 || index >= EACH) {
      throw new IllegalArgumentException("a partition has channels 0 and 1, but not " + index);
    }
    return partition.isWhole()
        ? index
        : Frame.FIRST_PARTITION_CHANNEL + index * PartitionLayout.MAX_COUNT + partition.number();
  }

  /** Returns the partition that a channel belongs to, or {@link #NODE}. */
  static int partitionOf(int channel, PartitionLayout layout) {
    if (!layout.isPartitioned()) {
      return channel < EACH ? 0 : NODE;
    }
    int offset = channel - Frame.FIRST_PARTITION_CHANNEL;
    int number = offset % PartitionLayout.MAX_COUNT;
    return offset >= 0 && offset < EACH * PartitionLayout.MAX_COUNT && number < layout.count()
        ? number
        : NODE;
  }
}
