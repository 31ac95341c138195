package dev.converge.pekko;

import java.util.Set;

/**
 * The authenticated caller who sent a command. Immutable.
 *
 * @param id the subject of a user under access rules; otherwise the caller's name, as the history
 *     shows it
 * @param groups the groups that this node knows of, including {@code user:ID}; empty for a caller
 *     who is not subject to access rules
 */
public record CommandUser(String id, Set<String> groups) {
  /** Copies the groups. */
  public CommandUser {
    groups = Set.copyOf(groups);
  }
}
