package dev.converge.edge.client.internal.store;

import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Queued;

/**
 * Names a draft, the view of an entity as its author saw it, by the newest write in it.
 *
 * @param at the time of that write, because the number of a dropped write is used again
 */
public record DraftKey(EntityName entity, long seq, long at) {
  /** Returns whether a write to the entity was made before the draft. */
  public boolean has(Queued write) {
    return write.seq() <= seq && write.at() <= at;
  }
}
