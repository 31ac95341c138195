package dev.converge.node.security.access;

import dev.converge.pekko.CommandRefusedException;
import org.jspecify.annotations.Nullable;

/** Thrown when no access rule allows a write. The message reveals nothing about the entity. */
public final class AccessDeniedException extends CommandRefusedException {
  private static final long serialVersionUID = 1L;

  private volatile @Nullable String deleted;

  /** Creates the exception with a reason that is returned to the caller. */
  public AccessDeniedException(String reason) {
    super("not-allowed", reason);
  }

  /**
   * Returns the refusal of a write by a user who is no reader of the entity. It names the rules for
   * both cases, so that it does not reveal whether the entity exists.
   *
   * @param hint is appended, and must not depend on any state
   */
  public static AccessDeniedException ofWrite(String type, String id, String hint) {
    return of(type, id, "create if the entity is new, and otherwise by readers" + hint);
  }

  /**
   * Returns the refusal of a write by a user who knows that the entity exists.
   *
   * @param rule the type and the name of the rule, such as {@code job.update}
   */
  public static AccessDeniedException of(String type, String id, String rule) {
    return new AccessDeniedException(
        "no access rule allows this write to %s '%s': refused by the rule %s"
            .formatted(type, id, rule));
  }

  /** Records that the entity or an ancestor is deleted, and that the user may know of it. */
  public void noteDeletion(String key) {
    deleted = key;
  }

  /** Returns the key of {@link #noteDeletion}; null if there is none. */
  public @Nullable String deleted() {
    return deleted;
  }
}
