package dev.converge.pekko;

import java.util.regex.Pattern;

/**
 * The {@linkplain CommandRefusedException#code codes of refusals} that any entity type can have.
 * Types add their own with {@link Effect#refuse(String, String)}.
 */
public final class RefusalCodes {
  /** The code of a refusal that names none. */
  public static final String REFUSED = "refused";

  /**
   * The command needs a state that its author {@linkplain CommandAuthor#hasLoaded has not loaded}.
   * A device can retry it on the state that it has loaded since.
   */
  public static final String NOT_LOADED = "not-loaded";

  /**
   * A reaction's batch was not run, because an earlier attempt of the same step has taken effect
   * with other entities.
   */
  public static final String STEP_DONE = "step-done";

  private static final Pattern FORMAT = Pattern.compile("[A-Za-z0-9._-]{1,64}");

  private RefusalCodes() {}

  /** Returns the code of a {@link CommandRefusedException}, or {@link #REFUSED} for any other. */
  public static String of(Throwable error) {
    return error instanceof CommandRefusedException refusal ? refusal.code() : REFUSED;
  }

  static String checked(String code) {
    if (!FORMAT.matcher(code).matches()) {
      throw new IllegalArgumentException(
          "the code of a refusal must be 1 to 64 letters, digits, '.', '_' or '-', but was '"
              + (code + "'; pass the code first, and then the reason"));
    }
    return code;
  }
}
