package dev.converge.client;

import org.jspecify.annotations.Nullable;

/**
 * A command in a batch.
 *
 * @param id the entity id
 * @param idempotencyKey a key of 1 to 256 characters by which the command is deduplicated, even
 *     across batches; null to generate a new key
 */
public record Queued(String id, Command command, @Nullable String idempotencyKey) {
  /** Creates a command with a generated idempotency key. */
  public Queued(String id, Command command) {
    this(id, command, null);
  }
}
