package dev.converge.pekko;

import dev.converge.engine.event.OriginId;

/**
 * The name of the request was used for another command, which counts; nothing was written. Sending
 * it again changes nothing: each request has a name of its own.
 */
public final class RequestReusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates a refusal of another command of this name. */
  public RequestReusedException(OriginId request) {
    super(
        "the request name '"
            + request
            + "' was used for another command; give each request a name of its own",
        null,
        false,
        false);
  }
}
