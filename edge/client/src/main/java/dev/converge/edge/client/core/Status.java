package dev.converge.edge.client.core;

import java.util.Locale;

/** The delivery status of a write. */
public enum Status {
  /** The write is stored on the device and is waiting to be sent. */
  PENDING,
  /** The write was sent and has no verdict yet. A gateway may have accepted it. */
  SENDING,
  /** A gateway has committed the write. The client resends it if that gateway may have lost it. */
  APPLIED,
  /**
   * A majority of nodes has the write, or it had no effect. It is eventually removed from the
   * queue.
   */
  SAFE,
  /**
   * The write was refused by a rule, and no gateway has accepted it. The application must handle
   * it.
   */
  REFUSED,
  /**
   * The outcome of the write is unknown: it was sent so long ago that the cluster may no longer
   * deduplicate it, or it has failed too often. The application must handle it.
   */
  ASKED;

  /** Returns whether the write has failed and the application must handle it. */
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
