package dev.converge.node.backup;

import dev.converge.entity.internal.types.Keys;
import dev.converge.replica.journal.history.ExportedPage;
import dev.converge.replica.partition.PartitionLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The division of a backup's partitions into as many or more. A partition is a range of hashes, so
 * each new one lies within one of the backup. Pure.
 *
 * @param from the backup's layout
 * @param to the layout that is restored
 */
public record Split(PartitionLayout from, PartitionLayout to) {
  /**
   * Validates the layouts.
   *
   * @throws IllegalArgumentException if the split is not {@linkplain #isPossible possible}
   */
  public Split {
    if (!isPossible(from, to)) {
      throw new IllegalArgumentException("cannot split " + from + " into " + to);
    }
  }

  /** Returns whether no partition would be merged, and no key would change. */
  public static boolean isPossible(PartitionLayout from, PartitionLayout to) {
    return !from.isPartitioned()
        || (from.count() <= to.count() && from.keySegments() == to.keySegments());
  }

  /** Returns whether the count grows. */
  public boolean divides() {
    return to.count() > from.count();
  }

  /** Returns the partition of the backup that contains a new one. */
  int sourceOf(int partition) {
    return partition / (to.count() / from.count());
  }

  /** Returns the new partitions within one of the backup, in order. */
  List<Integer> partsOf(int source) {
    return IntStream.range(0, to.count()).filter(it -> sourceOf(it) == source).boxed().toList();
  }

  /**
   * Divides a page in the order of {@link #partsOf}. Rows that belong to no entity go to all parts.
   *
   * @throws IllegalArgumentException if an entity is not of this partition
   */
  List<ExportedPage> divide(int source, ExportedPage page) {
    if (!divides()) {
      return List.of(page);
    }
    List<ExportedPage> parts =
        partsOf(source).stream()
            .map(_ -> new ExportedPage(new ArrayList<>(), new ArrayList<>(), Map.of()))
            .toList();
    for (ExportedPage.Snapshot saved : page.snapshots()) {
      parts.get(indexOf(source, saved.persistenceId())).snapshots().add(saved);
    }
    String entity = "";
    int index = 0;
    for (ExportedPage.Row row : page.rows()) {
      if (row.key().isEmpty()) {
        parts.forEach(part -> part.rows().add(row));
        continue;
      }
      if (!row.key().equals(entity)) {
        entity = row.key();
        index = indexOf(source, entity);
      }
      parts.get(index).rows().add(row);
    }
    return parts;
  }

  private int indexOf(int source, String entity) {
    int partition = to.partitionOf(Keys.idOf(entity));
    if (sourceOf(partition) != source) {
      throw new IllegalArgumentException(entity + " does not belong to partition " + source);
    }
    return partition % (to.count() / from.count());
  }
}
