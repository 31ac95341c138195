package dev.converge.pekko;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when an entity cannot respond: its journal failed, it is overloaded, the node does not
 * accept writes now, or the request timed out. A write that fails with it has no effect, unless it
 * is a {@link WriteOutcomeUnknownException}. That says nothing about earlier calls with the same
 * {@linkplain RunOptions#request request id}.
 */
public class EntityUnavailableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public EntityUnavailableException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
