package dev.converge.replica.journal.row;

/** The kind of a journal row. The codes are part of the storage format: never change them. */
public enum RowKind {
  /** A message of an ordinary persistent actor; no part of any log. */
  PLAIN(0),
  /** An event of a replicated entity. */
  EVENT(1),
  /** A record that a replica joins. */
  JOIN(2),
  /** A floor. */
  FLOOR(3);

  private final int code;

  RowKind(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }

  /** Returns the kind of a code that this release knows; else an error. */
  public static RowKind of(int code) {
    for (RowKind kind : values()) {
      if (kind.code == code) {
        return kind;
      }
    }
    throw new IllegalArgumentException("unknown row kind " + code + "; upgrade this node");
  }
}
