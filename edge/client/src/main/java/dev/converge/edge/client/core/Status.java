package dev.converge.edge.client.core;

import java.util.Locale;

/** The progress of a write. */
public enum Status {
  /** Stored here, never sent. */
  PENDING,
  /** Sent, and no verdict has come: a gateway may have taken it. */
  SENDING,
  /** A gateway has committed it. It is sent again if that gateway may have lost it. */
  APPLIED,
  /** A majority of nodes has it, or nothing had to be done. It is forgotten after a while. */
  SAFE,
  /** A rule has said no, and no gateway has taken it. The application decides. */
  REFUSED,
  /**
   * The write's outcome is unknown: it was sent so long ago that the cluster may have forgotten its
   * name, or has failed too often. The application decides.
   */
  ASKED;

  /** Returns whether it waits for the application. */
  public boolean isLeft() {
    return this == REFUSED || this == ASKED;
  }

  /** Returns the name used in storage and for display. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Parses a {@link #word}. */
  public static Status of(String word) {
    return valueOf(word.toUpperCase(Locale.ROOT));
  }
}
