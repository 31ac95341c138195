package dev.converge.node.store.type;

import org.jspecify.annotations.Nullable;

/**
 * Bytes from another node that are not what they should be. The message is dropped; nothing
 * changes.
 */
public final class WireFormatException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  public WireFormatException(String message) {
    super(message);
  }

  public WireFormatException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
