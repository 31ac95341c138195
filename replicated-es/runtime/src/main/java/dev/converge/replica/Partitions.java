package dev.converge.replica;

import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.remote.Region;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The partitions that a node serves; by default there is one. Each can close and open again while
 * the others keep serving, so look a partition up for every request. Thread-safe; nothing blocks.
 */
public interface Partitions {
  PartitionLayout layout();

  /**
   * Returns the region if this node is one of its workers. The other methods then cover only the
   * partitions that this worker hosts under a valid lease, and even a single partition can close.
   */
  default Optional<Region> region() {
    return Optional.empty();
  }

  /** Returns a partition if it is open. */
  Optional<Partition> find(int number);

  /** Returns why a partition is not open, as a clause for an error message. */
  String closedBecause(int number);

  /**
   * Calls a listener with each partition that is open now, and with each one that opens later,
   * before {@link #find} returns it.
   */
  void onOpen(Consumer<Partition> listener);

  /**
   * Returns a partition.
   *
   * @throws PartitionUnavailableException if it is not open
   */
  default Partition get(int number) {
    return find(number)
        .orElseThrow(() -> new PartitionUnavailableException(number, closedBecause(number)));
  }

  /**
   * Returns the partition of an entity id.
   *
   * @throws PartitionUnavailableException if it is not open
   */
  default Partition of(String id) {
    return get(layout().partitionOf(id));
  }

  /**
   * Returns the partitions that can hold ids with this prefix, in order; all of them for an empty
   * prefix. Use it for results that must be complete.
   *
   * @throws PartitionUnavailableException if one of them is not open
   */
  default List<Partition> covering(String prefix) {
    return layout().partitionsOf(prefix).stream().map(this::get).toList();
  }

  /** Returns the partitions that are open now, in order. */
  default List<Partition> open() {
    return IntStream.range(0, layout().count())
        .mapToObj(this::find)
        .flatMap(Optional::stream)
        .toList();
  }
}
