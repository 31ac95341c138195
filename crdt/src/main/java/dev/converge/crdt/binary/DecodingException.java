package dev.converge.crdt.binary;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when binary or JSON input is not a valid value of the requested type. The input may be
 * truncated, corrupt, malicious, inconsistent, of another type, of a newer format version, or over
 * a limit.
 *
 * <p>Decoders throw no other exception, whatever the input. The message describes the error and its
 * location. Nothing has been merged, so the caller can discard the input and request it again.
 */
public final class DecodingException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The offset of an error without a location, such as a value that is invalid as a whole. */
  public static final int UNKNOWN = -1;

  private final int offset;

  /**
   * Creates an exception without an offset.
   *
   * @param message the description of the error
   * @param cause the underlying exception, or null
   */
  public DecodingException(String message, @Nullable Throwable cause) {
    super(message, cause);
    this.offset = UNKNOWN;
  }

  /**
   * Creates an exception for an error at {@code offset}.
   *
   * @param message the description of the error
   * @param offset the byte offset at which the error was detected, relative to the input or, if the
   *     message says so, to the decompressed data
   */
  public DecodingException(String message, int offset) {
    super(message + " (at byte " + offset + ")");
    this.offset = offset;
  }

  /** Returns the byte offset at which the error was detected, or {@link #UNKNOWN}. */
  public int offset() {
    return offset;
  }
}
