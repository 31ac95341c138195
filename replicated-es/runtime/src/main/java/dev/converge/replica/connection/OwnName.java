package dev.converge.replica.connection;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the peers' {@link NameClaims} have said about this process. Thread-safe; time is an
 * argument, in milliseconds.
 */
final class OwnName {
  private final String name;
  private @Nullable Long refusedAt;

  /** Kept until a peer admits this process, because a duplicate that is isolated remains one. */
  private @Nullable String duplicate;

  OwnName(String name) {
    this.name = name;
  }

  synchronized void refused(String peer, NameClaims.Refusal refusal, long now) {
    refusedAt = now;
    if (refusal.isDuplicate() && (duplicate == null || !refusal.holder().isEmpty())) {
      duplicate =
          ("a replica named " + name + " is still running")
              + (refusal.holder().isEmpty() ? "" : " at " + refusal.holder())
              + (", so " + peer + " refuses this process; node names must be unique.")
              + " Stop this process, or give it an unused name and an empty data directory";
    }
  }

  synchronized void admitted() {
    refusedAt = null;
    duplicate = null;
  }

  /** Returns whether a peer has just refused this process, which may not be a duplicate. */
  synchronized boolean isInUse(long now) {
    return refusedAt != null && now - refusedAt < NameClaims.RETENTION;
  }

  /** Returns the cause and the remedy if this process is a duplicate. */
  synchronized Optional<String> duplicate() {
    return Optional.ofNullable(duplicate);
  }
}
