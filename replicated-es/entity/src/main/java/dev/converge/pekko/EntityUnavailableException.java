package dev.converge.pekko;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when an entity cannot respond: its journal failed, it is overloaded, the node does not
 * accept writes now, or the request timed out. A command may or may not have been written. Retrying
 * with the same {@linkplain RunOptions#request request id} is safe; retrying without one may apply
 * the command twice.
 */
public class EntityUnavailableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public EntityUnavailableException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
