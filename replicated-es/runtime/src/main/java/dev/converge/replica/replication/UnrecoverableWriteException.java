package dev.converge.replica.replication;

import dev.converge.pekko.EntityUnavailableException;

/** Thrown when a lost write cannot be written again, and a later attempt will not change that. */
public final class UnrecoverableWriteException extends EntityUnavailableException {
  private static final long serialVersionUID = 1L;

  public UnrecoverableWriteException(String message) {
    super(message, null);
  }
}
