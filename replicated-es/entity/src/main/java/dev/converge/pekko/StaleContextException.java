package dev.converge.pekko;

import dev.converge.crdt.internal.InternalApi;

/**
 * Thrown when a command is based on a state that lacks changes from before the offline horizon, so
 * that it cannot be checked for conflicts with them. Nothing was written. Read the entity again,
 * and resend the command with the new context if it is still needed.
 */
public final class StaleContextException extends CommandRefusedException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception for an entity. */
  public StaleContextException(String type, String id) {
    this(
        type
            + "/"
            + id
            + " has changes that the caller has not seen and that are older than the"
            + " offline horizon, so the command cannot be checked for conflicts and was"
            + " not applied; read the entity again, and resend the command if it is"
            + " still needed");
  }

  @InternalApi
  public StaleContextException(String message) {
    super("stale-context", message);
  }
}
