package dev.converge.pekko;

import dev.converge.crdt.internal.InternalApi;
import dev.converge.engine.event.OriginId;

/**
 * Thrown when a request id was already used for a different command that was applied. Nothing was
 * written, and retrying does not help; use a unique id for each request.
 */
public final class RequestReusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception for the reused request id. */
  public RequestReusedException(OriginId request) {
    super(
        "request id '"
            + request
            + "' was already used for a different command; use a unique id for each request",
        null,
        false,
        false);
  }

  @InternalApi
  public RequestReusedException(String message) {
    super(message, null, false, false);
  }
}
