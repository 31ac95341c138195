package dev.converge.pekko;

import dev.converge.engine.event.OriginId;

/**
 * A command was made on top of an earlier request that does not count at this node yet. Nothing was
 * done; send that request here too, then this one again.
 */
public final class EarlierRequestMissingException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception for the missing request. */
  public EarlierRequestMissingException(OriginId request) {
    super(
        "the request '" + request + "' that it was made on top of is not here", null, false, false);
  }
}
