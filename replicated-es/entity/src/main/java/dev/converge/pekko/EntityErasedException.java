package dev.converge.pekko;

import dev.converge.crdt.internal.InternalApi;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the entity and its history have been permanently erased ({@code Entities.erase}). It
 * has no state and accepts no commands.
 */
public final class EntityErasedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient @Nullable Erasure erasure;
  private final String node;

  /**
   * Creates the exception for an entity.
   *
   * @param erasure the erasure record; null if this node has received erased rows but not yet the
   *     record
   */
  public EntityErasedException(String entity, @Nullable Erasure erasure) {
    this(entity, erasure, erasure == null ? "" : erasure.dot().replica().name());
  }

  /** Creates the exception with the name of the node that accepted the erasure. */
  public EntityErasedException(String entity, @Nullable Erasure erasure, String node) {
    super(
        entity
            + " and its history were erased"
            + (erasure == null ? "" : " by " + node + " at " + erasure.time()),
        null,
        false,
        false);
    this.erasure = erasure;
    this.node = node;
  }

  /** Returns the name of the node that accepted the erasure; empty while {@link #erasure} is. */
  public String node() {
    return node;
  }

  /** Returns the erasure's time, origin and reason; empty until its record reaches this node. */
  public Optional<Erasure> erasure() {
    return Optional.ofNullable(erasure);
  }

  private EntityErasedException(@Nullable Erasure erasure, String node, String message) {
    super(message, null, false, false);
    this.erasure = erasure;
    this.node = node;
  }

  /** Returns the exception that another worker has reported. */
  @InternalApi
  public static EntityErasedException relayed(
      String message, @Nullable Erasure erasure, String node) {
    return new EntityErasedException(erasure, node, message);
  }
}
