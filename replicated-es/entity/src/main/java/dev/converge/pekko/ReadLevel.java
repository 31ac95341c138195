package dev.converge.pekko;

/** The consistency level of a read. */
public sealed interface ReadLevel {
  /** Reads the local replica's state without waiting for other nodes. */
  record Local() implements ReadLevel {}

  /**
   * Includes everything that a client has written or read before, on any node.
   *
   * @param token the client's session token
   */
  record Session(SessionToken token) implements ReadLevel {}

  /**
   * Includes everything that a majority of the current replica set, including this replica, held
   * when the read arrived. That covers every earlier write acknowledged with {@link
   * WriteLevel#majority}. This level is not linearizable: a write that has not reached a majority
   * may be visible to one read and missing from a later read on another node.
   */
  record Majority() implements ReadLevel {}

  /** Returns the level that reads the local replica's state. */
  static ReadLevel local() {
    return new Local();
  }

  /** Returns the level that includes everything that a client has written or read before. */
  static ReadLevel session(SessionToken token) {
    return new Session(token);
  }

  /** Returns the level that includes everything that a majority held when the read arrived. */
  static ReadLevel majority() {
    return new Majority();
  }

  /**
   * Returns the level that reads a final state with every write that was acknowledged, and all that
   * such a read returned, before this one began. It needs every member that is not suspended, and
   * stores nothing.
   *
   * <p>The level is a {@link Session} with a token that no replica reaches, so that exhaustive
   * switches over this interface stay valid. Test for it with {@link #isLinearizable}.
   */
  static ReadLevel linearizable() {
    return new Session(SessionToken.UNREACHABLE);
  }

  /** Returns whether this is the level {@link #linearizable}. */
  default boolean isLinearizable() {
    return this instanceof Session session && session.token().equals(SessionToken.UNREACHABLE);
  }
}
