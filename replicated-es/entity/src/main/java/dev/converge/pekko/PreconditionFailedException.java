package dev.converge.pekko;

import dev.converge.crdt.internal.InternalApi;

/** Thrown when the condition of {@link EntityRef#runIf} does not hold. Nothing was written. */
public final class PreconditionFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception for an entity. */
  public PreconditionFailedException(String type, String id) {
    super(
        type
            + " '"
            + id
            + "' does not meet the command's precondition on this node, so nothing was"
            + " written; read the entity again",
        null,
        false,
        false);
  }

  @InternalApi
  public PreconditionFailedException(String message) {
    super(message, null, false, false);
  }
}
