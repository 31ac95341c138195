package dev.converge.projection;

import dev.converge.pekko.EntityKey;
import org.jspecify.annotations.Nullable;

/** The failure of a projection at one entity, which its alarm then names. */
final class StuckAtEntityException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  private final transient @Nullable EntityKey entity;

  StuckAtEntityException(@Nullable EntityKey entity, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.entity = entity;
  }

  @Nullable EntityKey entity() {
    return entity;
  }
}
