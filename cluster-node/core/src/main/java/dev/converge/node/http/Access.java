package dev.converge.node.http;

import dev.converge.node.security.access.Role;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The callers allowed on a route. */
public enum Access {
  /** Everybody: health, the console's files, and what tells somebody how to sign in. */
  OPEN(null),
  /** Callers with the role {@code read}. */
  READ(Role.READ),
  /** Callers with the role {@code write}. */
  WRITE(Role.WRITE),
  /** Callers with the role {@code operate}. */
  OPERATE(Role.OPERATE),
  /** Other nodes. Without TLS nobody can be told from one. */
  NODE(null);

  private final @Nullable Role role;

  Access(@Nullable Role role) {
    this.role = role;
  }

  /** Returns the required role; empty if none is required. */
  public Optional<Role> role() {
    return Optional.ofNullable(role);
  }
}
