package dev.converge.node.security.access;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * A caller who is subject to the {@link AccessRules}. Immutable.
 *
 * @param id the subject of the user's token
 * @param groups the groups that are known so far; see {@link #with}
 */
public record User(String id, Set<String> groups) {
  /** The prefix of the group that contains only one user. */
  public static final String OWN_GROUP = "user:";

  public User {
    groups = Set.copyOf(groups);
  }

  /** Returns a user with the groups of a token, and with the user's own group. */
  public static User of(String id, Collection<String> tokenGroups) {
    Set<String> groups = new HashSet<>(tokenGroups);
    groups.add(OWN_GROUP + id);
    return new User(id, groups);
  }

  /** Returns this user with further groups, such as those that documents grant. */
  public User with(Collection<String> granted) {
    if (groups.containsAll(granted)) {
      return this;
    }
    Set<String> all = new HashSet<>(groups);
    all.addAll(granted);
    return new User(id, all);
  }

  /** Returns whether the user is in one of these groups. */
  public boolean isInAny(Collection<String> readers) {
    for (String group : readers) {
      if (groups.contains(group)) {
        return true;
      }
    }
    return false;
  }
}
