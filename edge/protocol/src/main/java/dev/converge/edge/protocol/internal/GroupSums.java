package dev.converge.edge.protocol.internal;

import dev.converge.edge.protocol.Frame;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The hash of the ids in each group and filter. A gateway and a device compute it alike, so the
 * device finds the states that have left a group without its knowledge. Not thread-safe.
 */
public final class GroupSums {
  private static final long MASK = 0xffff_ffffL;

  private record Cell(String group, int filter) {}

  private final List<Filter> want;
  private final Map<Cell, Long> sums = new HashMap<>();

  /** Begins with no entities, for the filters of {@link Frame.Welcome#want}. */
  public GroupSums(List<Filter> want) {
    this.want = List.copyOf(want);
  }

  /** Adds an entity that has events. Conditions of filters are ignored. */
  public void add(String type, String id, Collection<String> groups) {
    long hash = Digest.hash(type + '|' + id);
    for (Cell cell : cells(type, id, groups)) {
      sums.merge(cell, hash, (sum, more) -> (sum + more) & MASK);
    }
  }

  private List<Cell> cells(String type, String id, Collection<String> groups) {
    List<Cell> cells = new ArrayList<>();
    for (int filter = 0; filter < want.size(); filter++) {
      if (want.get(filter).has(type, id)) {
        for (String group : groups) {
          cells.add(new Cell(group, filter));
        }
      }
    }
    return cells;
  }

  /** Returns the sums that are not 0, by group and filter. */
  public List<Frame.Sum> sums() {
    List<Frame.Sum> all = new ArrayList<>();
    for (Map.Entry<Cell, Long> sum : sums.entrySet()) {
      if (sum.getValue() != 0) {
        all.add(new Frame.Sum(sum.getKey().group(), sum.getKey().filter(), sum.getValue()));
      }
    }
    all.sort(Comparator.comparing(Frame.Sum::group).thenComparingInt(Frame.Sum::filter));
    return all;
  }

  /** Compares the entities that were added with a gateway's sums. */
  public Difference differenceFrom(List<Frame.Sum> gateway) {
    Map<Cell, Long> theirs = new HashMap<>();
    for (Frame.Sum sum : gateway) {
      theirs.put(new Cell(sum.group(), sum.filter()), sum.sum());
    }
    Map<Cell, Long> differing = new HashMap<>(sums);
    differing
        .entrySet()
        .removeIf(own -> own.getValue().equals(theirs.getOrDefault(own.getKey(), 0L)));
    return new Difference(differing);
  }

  /** The groups and filters in which the device may hold too much. */
  public final class Difference {
    private final Map<Cell, Long> differing;

    private Difference(Map<Cell, Long> differing) {
      this.differing = differing;
    }

    /** Returns whether no state is suspect. */
    public boolean isEmpty() {
      return differing.isEmpty();
    }

    /** Returns whether a state with events belongs in {@link Frame.Got#holds}. */
    public boolean isSuspect(String type, String id, Collection<String> groups) {
      return cells(type, id, groups).stream().anyMatch(differing::containsKey);
    }
  }
}
