package dev.converge.pekko;

import dev.converge.crdt.internal.InternalApi;
import dev.converge.engine.event.OriginId;

/**
 * Thrown when a command depends on an earlier request that this node has not applied yet. Nothing
 * was written. Send the earlier request to this node, then retry the command.
 */
public final class EarlierRequestMissingException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception for the missing request. */
  public EarlierRequestMissingException(OriginId request) {
    super(
        "the command depends on request '"
            + request
            + "', which this node has not applied; send that request first",
        null,
        false,
        false);
  }

  @InternalApi
  public EarlierRequestMissingException(String message) {
    super(message, null, false, false);
  }
}
