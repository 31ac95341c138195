package dev.converge.pekko.types;

import dev.converge.crdt.clock.VersionVector;

/** The author of a command that a node runs, rather than a device or a test kit. */
public interface AuthorOnNode {
  /** Returns the node's wall clock as far as it is trusted, in milliseconds since 1970. */
  long trustedMillis();

  /** Returns the events of the handler's state, including the discarded ones. */
  VersionVector version();

  /**
   * Returns a name that no other request to this entity has, if both write an event. A retry with
   * the same request id has the same name at every node.
   */
  String requestName();
}
