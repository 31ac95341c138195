package dev.converge.node.index.internal;

import java.util.List;
import java.util.Optional;

/**
 * The entities to which a query is confined, such as those that one user may read. All methods may
 * block.
 */
public interface Candidates {
  /**
   * Returns the next ids that may belong to the set, sorted; fewer than {@code limit} only at the
   * end.
   *
   * @param after empty to start at the beginning
   */
  List<String> ids(String after, int limit);

  /** Returns their first entries in a range; empty if only {@link #ids} can tell. */
  Optional<SortedCandidates> sorted(SortedCandidates.Scan scan);

  /** Returns whether an entity with this present state belongs to the set. */
  boolean includes(String id, Object state);
}
