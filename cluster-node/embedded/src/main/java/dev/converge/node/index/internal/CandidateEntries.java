package dev.converge.node.index.internal;

import dev.converge.node.index.internal.Found.Present;
import dev.converge.node.index.internal.KeyRange.Position;
import dev.converge.replica.partition.PartitionLayout;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** What a {@link CandidateSearch} reads of one index and its entities. All methods block. */
interface CandidateEntries {
  /** Returns the keys and markers of these entities, in any order. */
  List<Position> of(List<String> ids);

  /**
   * Returns each entry's present state if that still has the entry's key. States are read as the
   * iterator advances, so only a few are in memory.
   */
  Iterator<Optional<Present>> states(List<Position> entries);

  /** Returns the entries in partitions that are open on this node. */
  static CandidateEntries in(List<IndexView> views, PartitionLayout layout) {
    Map<Integer, IndexView> byPartition = new HashMap<>();
    views.forEach(view -> byPartition.put(view.owner().partition().id().number(), view));
    return new CandidateEntries() {
      @Override
      public List<Position> of(List<String> ids) {
        return views.stream().flatMap(view -> view.entriesOf(ids).stream()).toList();
      }

      @Override
      public Iterator<Optional<Present>> states(List<Position> entries) {
        return entries.stream().map(entry -> found(entry).present()).iterator();
      }

      private Found found(Position entry) {
        int partition = layout.partitionOf(entry.id());
        return new Found(Objects.requireNonNull(byPartition.get(partition)), entry);
      }
    };
  }
}
