package dev.converge.node.security.access;

import static java.util.stream.Collectors.toUnmodifiableSet;

import dev.converge.node.config.internal.RuleSettings;
import java.util.Set;

/**
 * The groups that only the node itself gives out, and never a token's groups claim or a document's
 * grants. A name is reserved only while its feature is on, because applications may already use it
 * as an ordinary group. Immutable.
 *
 * @param hasEmail whether verified addresses give groups
 * @param hasPublic whether public links are on
 */
public record ReservedGroups(boolean hasEmail, boolean hasPublic) {
  /** The prefix of the group of a verified e-mail address. */
  public static final String EMAIL = "email:";

  /** The group of callers with a public link. A user in it could list all public entities. */
  public static final String PUBLIC = "public";

  /** Returns the groups that a node's settings reserve. */
  public static ReservedGroups of(RuleSettings settings) {
    return new ReservedGroups(
        settings.jwt().emailClaim().isPresent(), !settings.links().types().isEmpty());
  }

  /** Returns whether a group is reserved. */
  public boolean has(String group) {
    return (hasEmail && group.startsWith(EMAIL)) || (hasPublic && group.equals(PUBLIC));
  }

  /** Returns the groups that are not reserved. */
  public Set<String> removedFrom(Set<String> groups) {
    return (hasEmail || hasPublic) && groups.stream().anyMatch(this::has)
        ? groups.stream().filter(group -> !has(group)).collect(toUnmodifiableSet())
        : groups;
  }
}
