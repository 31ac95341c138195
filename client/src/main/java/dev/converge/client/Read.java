package dev.converge.client;

/** The consistency level of a read. */
public enum Read {
  /** Reads the local state of the responding node, which may be stale. */
  LOCAL("local"),
  /** Includes everything that this session has read or written, on any node (read-your-writes). */
  SESSION("session"),
  /** Includes every write that a majority of the replicas has stored. */
  MAJORITY("majority"),
  /** Includes every write that any replica has stored. Supported by the store only. */
  ALL("all"),

  /**
   * Reads a final state with every write that was acknowledged before the read began. It needs
   * every node that is not suspended. Supported for single entities only.
   */
  LINEARIZABLE("linearizable");

  private final String word;

  Read(String word) {
    this.word = word;
  }

  String word() {
    return word;
  }
}
