package dev.converge.node.files;

import dev.converge.pekko.EntityKey;
import java.util.Map;
import java.util.Set;

/** What this node knows about the entities that own files. All methods throw if it cannot tell. */
interface Catalog {
  boolean isErased(EntityKey entity);

  /**
   * Returns the sizes of those of the given files that an entity references: in its state, in the
   * fields of a deleted document, or in an open conflict. Blocks.
   */
  Map<String, Long> referenced(EntityKey entity, Set<String> hashes);

  /**
   * Returns whether the deployed code skips events or properties of an entity, which may reference
   * any file. Blocks.
   */
  default boolean hasUnreadEvents(EntityKey entity) {
    return false;
  }

  /** Returns the time up to which this node has all events of the entity's partition. */
  long finalMillis(EntityKey entity);
}
