package dev.converge.node.security.access;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A caller who is subject to the {@link AccessRules}. Immutable.
 *
 * @param id the subject of the user's token
 * @param groups the groups that are known so far; see {@link #with}
 * @param claims those of the token's claims that rules may use. A value is a string, a number, a
 *     boolean, or a list or map of such values and nulls
 */
public record User(String id, Set<String> groups, Map<String, Object> claims) {
  /** The prefix of the group that contains only one user. */
  public static final String OWN_GROUP = "user:";

  public User {
    groups = Set.copyOf(groups);
    claims = claims.isEmpty() ? Map.of() : frozenMap(claims);
  }

  /** Creates a user without claims. */
  public User(String id, Set<String> groups) {
    this(id, groups, Map.of());
  }

  private static Map<String, Object> frozenMap(Map<?, ?> map) {
    Map<String, Object> copy = new TreeMap<>();
    map.forEach((name, value) -> copy.put(name.toString(), frozen(value)));
    return Collections.unmodifiableMap(copy);
  }

  private static @Nullable Object frozen(@Nullable Object value) {
    if (value instanceof Collection<?> elements) {
      List<@Nullable Object> copy = new ArrayList<>();
      elements.forEach(element -> copy.add(frozen(element)));
      return Collections.unmodifiableList(copy);
    }
    return value instanceof Map<?, ?> map ? frozenMap(map) : value;
  }

  /** Returns this user with other claims. */
  public User withClaims(Map<String, ?> others) {
    return new User(id, groups, Collections.unmodifiableMap(others));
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
    return new User(id, all, claims);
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
