package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import org.jspecify.annotations.Nullable;

/** Resolves conflicts that involve this device's writes automatically, without user interaction. */
public interface ConflictRule {
  /**
   * Resolves one conflict. The sync waits up to five seconds for the result.
   *
   * @param write this device's conflicting write
   * @param now the current view of the entity, including concurrent writes
   * @return {@link dev.converge.edge.protocol.internal.Decision#AS_IT_IS} to keep the current
   *     state, a command that replaces all conflicting writes, or null to leave the conflict for
   *     manual resolution
   */
  @Nullable JsonNode decide(QueuedWrite write, View now);
}
