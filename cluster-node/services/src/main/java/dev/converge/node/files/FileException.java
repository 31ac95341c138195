package dev.converge.node.files;

/** A request for a file that cannot be served. The message is for the client. */
public final class FileException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The cause. */
  public enum Reason {
    /** The bytes do not continue the partial file. */
    WRONG_OFFSET,
    /** The content is not what the reference describes; the partial file was discarded. */
    WRONG_HASH,
    TOO_LARGE,
    QUOTA_EXCEEDED,
    /** No node has the file. */
    MISSING,
    /** A disk or a peer has failed; a later request may succeed. */
    UNAVAILABLE
  }

  private final Reason reason;
  private final long offset;

  FileException(Reason reason, String message) {
    this(reason, message, 0);
  }

  FileException(Reason reason, String message, long offset) {
    super(message);
    this.reason = reason;
    this.offset = offset;
  }

  public Reason reason() {
    return reason;
  }

  /** Returns the caller's upload offset, for {@code WRONG_OFFSET} and {@code MISSING}. */
  public long offset() {
    return offset;
  }
}
