package dev.converge.client;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The options of a write. Immutable.
 *
 * @param level the consistency level, which determines how many replicas must store the write
 *     before the node responds
 * @param idempotencyKey the key by which retries are deduplicated; null to generate a new key
 */
public record Write(String level, @Nullable String idempotencyKey) {
  /**
   * Leaves the level to the node: the one configured for the entity type, else {@link #FINAL} for a
   * claim, and else that of the receiving node alone.
   */
  public static final Write DEFAULT = new Write("default", null);

  /** Waits only for the node that receives the request, even for a claim, which may still lose. */
  public static final Write LOCAL = new Write("local", null);

  /** Waits for a majority of the replicas. */
  public static final Write MAJORITY = new Write("majority", null);

  /** Waits for all replicas. Supported by the store only. */
  public static final Write ALL = new Write("all", null);

  /**
   * Waits until the command's events are final, for which every replica must be reachable. The
   * response has the state immediately after them. Supported by entities only.
   */
  public static final Write FINAL = new Write("final", null);

  /** Waits for {@code count} replicas. Supported by entities only. */
  public static Write replicas(int count) {
    return new Write(Integer.toString(count), null);
  }

  /**
   * Returns a copy with an idempotency key. An entity applies a request with this key once, however
   * often and to whichever nodes it is sent. By default, each call generates a new key.
   *
   * @param name 1 to 232 characters
   */
  public Write key(String name) {
    return new Write(level, name);
  }

  /** Returns the query parameter for the level; empty for the default. */
  String query() {
    return level.equals(DEFAULT.level) ? "" : "write=" + level;
  }

  Optional<String> key() {
    return Optional.ofNullable(idempotencyKey);
  }
}
