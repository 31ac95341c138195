package dev.converge.pekko;

/**
 * A command was made from a state that lacks changes from before the offline horizon, so it cannot
 * be compared with them. Nothing was written. Read the entity again, and repeat the command with
 * the new context if it is still wanted.
 */
public final class StaleContextException extends CommandRefusedException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception for an entity. */
  public StaleContextException(String type, String id) {
    super(
        type
            + "/"
            + id
            + " has changes that the caller has not seen and that are older than the offline"
            + " horizon, so the command cannot be compared with them and was not applied; read the"
            + " entity again, and repeat the command if it is still wanted");
  }
}
