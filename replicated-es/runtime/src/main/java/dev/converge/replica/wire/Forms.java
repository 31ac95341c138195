package dev.converge.replica.wire;

/**
 * The format versions that a node writes and reads. One number covers everything that replicas
 * exchange, including events; a reader of one version reads all earlier ones.
 *
 * @param written the highest version that it writes, which its peers must read
 * @param read the highest version that it advertises as readable
 */
public record Forms(int written, int read) {
  /**
   * The cluster format version: the one that this release writes, and the highest that it reads.
   */
  public static final int CURRENT = 6;

  /** The versions that this node states in each message. */
  public static final Forms OWN = new Forms(CURRENT, CURRENT);

  /**
   * Checks that {@code 1 <= written <= read}.
   *
   * @throws IllegalArgumentException if it writes what it does not read
   */
  public Forms {
    if (written < 1 || read < written) {
      throw new IllegalArgumentException("invalid format version range " + written + " to " + read);
    }
  }

  /** Returns whether these nodes can talk: each reads what the other writes. */
  public boolean fits(Forms other) {
    return read >= other.written && other.read >= written;
  }

  /** Describes why this node cannot replicate with a peer that has these versions. */
  public String mismatch(String peer) {
    return ("%s supports peer protocol versions %s, and this node %s; they cannot replicate until"
            + " the older node is upgraded. Stop %s, and start the newer release on its data")
        .formatted(peer, this, OWN, read < CURRENT ? peer : "this node");
  }

  @Override
  public String toString() {
    return written + " to " + read;
  }
}
