package dev.converge.node.access;

import dev.converge.entity.internal.types.Keys;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.Chain;
import dev.converge.node.security.access.Chain.Link;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the access rules say about one state of an entity, in the form that the index of groups
 * stores. A link is the rules' result for the entity by itself: its parent and its own readers.
 *
 * @param key the entity's type and id
 * @param link null if the state cannot be read
 * @param passed the links of its former states; see {@link PassedLinks}
 * @param grants the groups that the entity gives to users, as a team does to its members
 * @param isComplete false if the state cannot be read, or the deployed code has skipped events
 * @param sortKeys the entity's positions in the indexes of its type, by the id of each index
 */
record Judged(
    String key,
    @Nullable Link link,
    Set<Link> passed,
    Map<String, Set<String>> grants,
    boolean isComplete,
    Map<String, List<byte[]>> sortKeys) {

  /** Stores the result, and returns whether that has planned a rewrite of descendants. */
  boolean store(AccessRules rules, GroupWrites writes) throws SQLException {
    String type = Keys.typeOf(key);
    boolean isGranting = rules.grantingTypes().contains(type);
    writes.setUnreadable(key, !isComplete);
    writes.sortKeys().set(key, sortKeys);
    if (isGranting) {
      writes.grant(key, grants);
    }
    if (link == null || !isInTree(rules)) {
      // The former readers of an unreadable entity are notified of its problem.
      writes.setReaders(key, link == null ? writes.readers(key) : Chain.of(link).readers());
      return false;
    }
    boolean showedChildren = isGranting && writes.showsChildren(key);
    boolean hasPlanned = writes.setLink(link, passed, rules.hasOwnReadersBelow(type));
    if (isGranting) {
      writes.hideGrants(key, rules.grantingTypes(), showedChildren);
    }
    return hasPlanned;
  }

  /** Returns the groups of each entity if {@link #store} would only mark them all as changed. */
  static Optional<Map<String, Set<String>>> groupsIfStored(
      List<Judged> entities, AccessRules rules, GroupReads reads) throws SQLException {
    Map<String, Set<String>> groups = new HashMap<>();
    for (Judged entity : entities) {
      Set<String> readers = reads.readers(entity.key());
      if (!entity.isStored(readers, rules, reads)) {
        return Optional.empty();
      }
      groups.put(entity.key(), readers);
    }
    return Optional.of(groups);
  }

  private boolean isStored(Set<String> readers, AccessRules rules, GroupReads reads)
      throws SQLException {
    return link != null
        && isComplete
        && passed.isEmpty()
        && (isInTree(rules)
            ? link.equals(reads.links().of(key))
            : Chain.of(link).readers().equals(readers))
        && (!rules.grantingTypes().contains(Keys.typeOf(key))
            || grants.equals(reads.grantedBy(key)))
        && reads.sortKeys().has(key, sortKeys)
        && !reads.isUnreadable(key);
  }

  private boolean isInTree(AccessRules rules) {
    String type = Keys.typeOf(key);
    return rules.isParent(type) || rules.parent(type).isPresent();
  }
}
