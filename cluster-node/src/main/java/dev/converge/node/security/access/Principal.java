package dev.converge.node.security.access;

import java.time.Instant;
import java.util.Optional;

/**
 * Who asks, and what he may do. Immutable.
 *
 * @param name as the token or the certificate has it; empty for whoever shows neither
 * @param role what he may do
 * @param scopes with which data
 * @param until when that ends; empty for never
 * @param device the enrolled device whose own token this is; such a token is for syncing only
 */
public record Principal(
    String name, Role role, Scopes scopes, Optional<Instant> until, Optional<String> device) {
  /** Creates a principal that is no enrolled device. */
  public Principal(String name, Role role, Scopes scopes, Optional<Instant> until) {
    this(name, role, scopes, until, Optional.empty());
  }

  /** Returns the anonymous principal, for admitted callers with neither token nor certificate. */
  public static Principal anybody(Role role) {
    return new Principal("", role, Scopes.ALL, Optional.empty());
  }

  /** Returns whether the caller is anonymous. */
  public boolean isAnybody() {
    return name.isEmpty();
  }

  /** Returns whether the caller's access has expired. */
  public boolean hasEnded(Instant now) {
    return until.isPresent() && !now.isBefore(until.get());
  }
}
