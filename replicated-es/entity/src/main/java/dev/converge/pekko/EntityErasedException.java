package dev.converge.pekko;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the entity and its history have been permanently erased ({@code Entities.erase}). It
 * has no state and accepts no commands.
 */
public final class EntityErasedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient @Nullable Erasure erasure;

  /**
   * Creates the exception for an entity.
   *
   * @param erasure the erasure record; null if this node has received erased rows but not yet the
   *     record
   */
  public EntityErasedException(String entity, @Nullable Erasure erasure) {
    super(
        entity
            + " and its history were erased"
            + (erasure == null
                ? ""
                : " by " + erasure.dot().replica().name() + " at " + erasure.time()),
        null,
        false,
        false);
    this.erasure = erasure;
  }

  /** Returns the erasure's time, origin and reason; empty until its record reaches this node. */
  public Optional<Erasure> erasure() {
    return Optional.ofNullable(erasure);
  }
}
