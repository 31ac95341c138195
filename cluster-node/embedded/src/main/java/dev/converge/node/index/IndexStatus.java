package dev.converge.node.index;

import java.util.List;
import java.util.Optional;

/**
 * The status of an index on one node or in one region, summed over its partitions.
 *
 * @param type the entity type
 * @param name the index's name
 * @param paths its columns
 * @param ready whether it is built in every partition, and all of them are open
 * @param scanned the number of entities that the running or last build has read
 * @param lag the number of journal rows, of any type, that it has not processed yet
 * @param unreadable as in {@link IndexPage}
 * @param failure why it cannot be updated at present
 */
public record IndexStatus(
    String type,
    String name,
    List<String> paths,
    boolean ready,
    long scanned,
    long lag,
    long unreadable,
    Optional<String> failure) {
  /** Copies the paths. */
  public IndexStatus {
    paths = List.copyOf(paths);
  }
}
