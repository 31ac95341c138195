package dev.converge.node.access;

import java.util.HashSet;
import java.util.Set;

/**
 * What an update of a {@link GroupFile} has changed. Filled by one thread, and then only read.
 *
 * @param groups the groups in which an entity has changed, or which it has entered or left
 * @param users the users whose grants have changed
 * @param departed the ids of the entities that have left a group
 */
public record GroupChanges(Set<String> groups, Set<String> users, Set<String> departed) {
  /**
   * In {@link #departed}, stands for descendants that the index has not reached. No id is empty.
   */
  static final String UNKNOWN = "";

  /** Returns whether an entity of this id may have left a group. */
  public boolean mayHaveDeparted(String id) {
    return departed.contains(id) || departed.contains(UNKNOWN);
  }

  GroupChanges() {
    this(new HashSet<>(), new HashSet<>(), new HashSet<>());
  }
}
