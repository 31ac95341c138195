package dev.converge.pekko;

/** The condition of {@link EntityRef#runIf} does not hold; nothing was written. */
public final class PreconditionFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception for an entity. */
  public PreconditionFailedException(String type, String id) {
    super(
        type
            + " '"
            + id
            + "' does not meet the command's precondition at this node, so nothing was written;"
            + " read it again",
        null,
        false,
        false);
  }
}
