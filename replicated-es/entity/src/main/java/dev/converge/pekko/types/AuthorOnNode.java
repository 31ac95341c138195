package dev.converge.pekko.types;

import dev.converge.crdt.clock.VersionVector;

/** The author of a command that a node runs, rather than a device or a test kit. */
public interface AuthorOnNode {
  /** Returns the node's wall clock as far as it is trusted, in milliseconds since 1970. */
  long trustedMillis();

  /** Returns the events of the handler's state, including the discarded ones. */
  VersionVector version();
}
