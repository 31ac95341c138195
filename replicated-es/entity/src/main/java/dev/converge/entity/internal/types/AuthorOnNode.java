package dev.converge.entity.internal.types;

import dev.converge.crdt.clock.VersionVector;

/** The author of a command that a node runs, rather than a device or a test kit. */
public interface AuthorOnNode {
  /** The bounds of true time, in milliseconds since 1970. */
  record Now(long earliest, long latest) {}

  /**
   * Returns the time by the clocks of a majority of the members.
   *
   * @throws dev.converge.pekko.EntityUnavailableException unless they confirm this node's clock
   */
  Now now();

  /** Returns the events of the handler's state, including the discarded ones. */
  VersionVector version();
}
