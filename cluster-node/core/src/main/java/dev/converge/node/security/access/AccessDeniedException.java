package dev.converge.node.security.access;

import dev.converge.pekko.CommandRefusedException;

/** Thrown when no access rule allows a write. The message reveals nothing about the entity. */
public final class AccessDeniedException extends CommandRefusedException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a reason that is returned to the caller. */
  public AccessDeniedException(String reason) {
    super(reason);
  }

  /** Returns the refusal of a write. It does not reveal whether the entity exists. */
  public static AccessDeniedException ofWrite(String type, String id) {
    return new AccessDeniedException(
        "no access rule allows this write to %s '%s'".formatted(type, id));
  }
}
