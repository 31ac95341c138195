package dev.converge.pekko;

/**
 * Thrown when the entity's rules reject a command. Nothing was written, and retrying does not help.
 */
public class CommandRefusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String code;

  /** Creates the exception with the code {@link RefusalCodes#REFUSED}. */
  public CommandRefusedException(String reason) {
    this(RefusalCodes.REFUSED, reason);
  }

  /** Creates the exception with the arguments of {@link Effect#refuse(String, String)}. */
  public CommandRefusedException(String code, String reason) {
    super(reason, null, false, false);
    this.code = RefusalCodes.checked(code);
  }

  /** Returns the kind of refusal, such as {@code sold-out}. Test this rather than the message. */
  public String code() {
    return code;
  }
}
