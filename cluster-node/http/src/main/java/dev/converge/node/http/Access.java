package dev.converge.node.http;

import dev.converge.node.security.access.Role;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The callers allowed on a route. */
public enum Access {
  /** Any caller: health checks, the console's files, and sign-in information. */
  OPEN(null),
  /** Callers with the role {@code read}. */
  READ(Role.READ),
  /** Callers with the role {@code write}. */
  WRITE(Role.WRITE),
  /** Callers with the role {@code operate}. */
  OPERATE(Role.OPERATE),
  /** Other nodes. Without TLS, any caller is accepted as one. */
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
