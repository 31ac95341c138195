package dev.converge.node.index;

import dev.converge.pekko.EntityUnavailableException;

/** Thrown when a query needs an index that this node is still building. */
public final class IndexBuildingException extends EntityUnavailableException {
  private static final long serialVersionUID = 1L;

  private final long scanned;

  /** Creates the exception for a build that has read {@code scanned} entities. */
  public IndexBuildingException(String type, String index, long scanned) {
    super(
        ("index '%s' of entity type '%s' is being built, and has read %s entities so far; retry,"
                + " or use another node")
            .formatted(index, type, scanned),
        null);
    this.scanned = scanned;
  }

  /** Returns the number of entities that the build has read. */
  public long scanned() {
    return scanned;
  }
}
