package dev.converge.node.store.internal.type;

import org.jspecify.annotations.Nullable;

/**
 * A peer's message is malformed or has an unsupported format version. It is dropped, and nothing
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
