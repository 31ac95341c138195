package dev.converge.node.security.access;

import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;

/** The entities of a node or of one partition. */
public interface EntitySource {
  /** Returns a reference to an entity. */
  <C, E, S> EntityRef<C, E, S> get(EntityType<C, E, S> type, String id);
}
