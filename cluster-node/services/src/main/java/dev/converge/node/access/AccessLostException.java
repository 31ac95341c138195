package dev.converge.node.access;

import dev.converge.pekko.EntityUnavailableException;

/** Thrown when a user has lost access during a read, whose result must therefore be discarded. */
public final class AccessLostException extends EntityUnavailableException {
  private static final long serialVersionUID = 1L;

  public AccessLostException() {
    super("the user lost access to some entities while the response was being read; retry", null);
  }
}
