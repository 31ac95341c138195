package dev.converge.client;

import org.jspecify.annotations.Nullable;

/**
 * A command that is sent together with others.
 *
 * @param id the entity's id
 * @param idempotencyKey names the command, which counts once under that name however often it is
 *     sent, in whichever batch; null: a new name. 1 to 256 characters
 */
public record Queued(String id, Command command, @Nullable String idempotencyKey) {
  /** Creates a command that is sent once. */
  public Queued(String id, Command command) {
    this(id, command, null);
  }
}
