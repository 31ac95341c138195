package dev.converge.node.cluster;

/** The channel numbers of the peer connections. They are part of the wire format. */
public final class Channels {
  /** Entity logs, membership and requests between nodes. */
  public static final int ENTITIES = 0;

  /** The key-value store. */
  public static final int STORE = 1;

  /** Announcements of joining nodes. Release 2 ignores them. */
  static final int INTRODUCTIONS = 2;

  private Channels() {}
}
