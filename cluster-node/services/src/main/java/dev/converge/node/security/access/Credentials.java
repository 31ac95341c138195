package dev.converge.node.security.access;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Authenticates tokens. It is called for each request, and repeatedly while a stream is open, so a
 * known token should cost only a map look-up and return a completed stage. Thread-safe.
 */
public interface Credentials {
  /**
   * Looks up a token's principal.
   *
   * @param token as it stands behind {@code Bearer}
   * @return empty if these credentials do not know it, so others may be asked; fails with {@link
   *     RefusedException} if they know it and do not take it, or with {@link UnavailableException}
   */
  CompletionStage<Optional<Principal>> principalOf(String token);

  /**
   * Looks up the principal of a client certificate named {@code converge:client:NAME}. Otherwise
   * like {@link #principalOf}.
   */
  default CompletionStage<Optional<Principal>> principalNamed(String name) {
    return CompletableFuture.completedFuture(Optional.empty());
  }

  /** Returns credentials that fall back to {@code next} for callers unknown here. */
  default Credentials or(Credentials next) {
    Credentials first = this;
    return new Credentials() {
      @Override
      public CompletionStage<Optional<Principal>> principalOf(String token) {
        return first
            .principalOf(token)
            .thenCompose(it -> orElse(it, () -> next.principalOf(token)));
      }

      @Override
      public CompletionStage<Optional<Principal>> principalNamed(String name) {
        return first
            .principalNamed(name)
            .thenCompose(it -> orElse(it, () -> next.principalNamed(name)));
      }

      private CompletionStage<Optional<Principal>> orElse(
          Optional<Principal> found, Supplier<CompletionStage<Optional<Principal>>> others) {
        return found.isPresent() ? CompletableFuture.completedFuture(found) : others.get();
      }
    };
  }

  /** A temporary failure to verify a token. The message says why; the request may be retried. */
  final class UnavailableException extends Exception {
    private static final long serialVersionUID = 1L;

    public UnavailableException(String message) {
      super(message, null, false, false);
    }
  }

  /** A token that is known and not taken. The message says why, and is told to whoever has it. */
  final class RefusedException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean isExpired;

    /** Creates the exception with the reason, such as {@code "the token is no signed JWT"}. */
    public RefusedException(String message) {
      this(message, false);
    }

    private RefusedException(String message, boolean isExpired) {
      super(message, null, false, false);
      this.isExpired = isExpired;
    }

    /** Returns the refusal of a genuine token that has expired. */
    public static RefusedException expired(String message) {
      return new RefusedException(message, true);
    }

    /** Returns whether the token is genuine and has expired, so that it is no guess. */
    public boolean isExpired() {
      return isExpired;
    }
  }
}
