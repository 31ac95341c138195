package dev.converge.edge.client.internal.shell;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The source of a device's current token. No message of this class contains the token. */
public final class BearerToken {
  private final Supplier<? extends @Nullable String> supplier;
  private volatile @Nullable String last;

  /** Creates a source that calls {@code supplier} for each request or connection. */
  public BearerToken(Supplier<? extends @Nullable String> supplier) {
    this.supplier = supplier;
  }

  /** Returns a token that never changes, or none for null. */
  public static BearerToken of(@Nullable String token) {
    return new BearerToken(() -> token == null ? "" : token);
  }

  /** Returns the token, or the empty string for none. Blocks for as long as the supplier does. */
  public String get() throws UnavailableException {
    String token = supplied();
    last = token;
    return token;
  }

  /**
   * Returns whether the supplier has a usable token that differs from the last one of {@link #get}.
   */
  public boolean hasChanged() {
    try {
      return !supplied().equals(last);
    } catch (UnavailableException e) {
      return false; // the connection still works with the old one
    }
  }

  private String supplied() throws UnavailableException {
    String token;
    try {
      token = supplier.get();
    } catch (RuntimeException e) {
      throw new UnavailableException("the credential supplier failed: " + e);
    }
    // A token that was read from a file usually ends with a newline.
    String trimmed = token == null ? "" : token.trim();
    if (trimmed.chars().anyMatch(c -> c < ' ' || c > '~')) {
      throw new UnavailableException(
          "the credential contains a control or non-ASCII character; pass only the token");
    }
    return trimmed;
  }

  /** The application has not supplied a usable token. */
  public static final class UnavailableException extends Exception {
    private static final long serialVersionUID = 1L;

    UnavailableException(String message) {
      super(message, null, false, false);
    }
  }
}
