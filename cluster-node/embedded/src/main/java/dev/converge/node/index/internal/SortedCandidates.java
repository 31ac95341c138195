package dev.converge.node.index.internal;

import dev.converge.node.index.internal.KeyRange.Position;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The first entries that some {@link Candidates} have in a range of an index. The components of
 * both records define a message format.
 *
 * @param entries in any order; at least the first {@link Scan#limit}, if there are that many
 * @param unsorted the other candidates, whose entries must be looked up in the index itself
 */
public record SortedCandidates(List<Position> entries, List<String> unsorted) {

  /**
   * A request for them.
   *
   * @param index the {@link IndexDefinition#id}
   * @param prefixes those of the wanted ids
   */
  public record Scan(
      String index, KeyRange range, List<String> prefixes, boolean isDescending, int limit) {

    public Comparator<Position> order() {
      return isDescending ? Position.ORDER.reversed() : Position.ORDER;
    }
  }

  /** Adds those of another partition. */
  public SortedCandidates and(SortedCandidates other) {
    return new SortedCandidates(
        Stream.concat(entries.stream(), other.entries.stream()).toList(),
        Stream.concat(unsorted.stream(), other.unsorted.stream()).toList());
  }
}
