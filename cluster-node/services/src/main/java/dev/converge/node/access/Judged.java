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
 * The result of the rules for a state.
 *
 * @param link null if the state cannot be read
 * @param passed see {@link PassedLinks}
 * @param sortKeys by the id of each index of its type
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
