package dev.converge.client;

/** The consistency level of a read. */
public enum Read {
  /** The local state of the answering node. */
  LOCAL("local"),
  /** All that this session has seen or written, at whichever node. */
  SESSION("session"),
  /** All that a majority of the replicas has. */
  MAJORITY("majority"),
  /** All that any replica has; of the store only. */
  ALL("all");

  private final String word;

  Read(String word) {
    this.word = word;
  }

  String word() {
    return word;
  }
}
