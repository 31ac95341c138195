package dev.converge.replica.connection;

/** Whether messages of one kind wait at the calling end of a connection. Milliseconds. */
final class Backlog {
  /** Messages that wait for less time are no sign of a narrow link. */
  static final long NOTICED_AFTER = 100;

  /** Bridges the pause between a response and the next one. */
  private static final long HELD_FOR = 1_500;

  private boolean isWaiting;
  private long heldUntil = Long.MIN_VALUE;

  void set(boolean waits, long now) {
    heldUntil = isWaiting ? now + HELD_FOR : heldUntil;
    isWaiting = waits;
  }

  boolean isWaiting() {
    return isWaiting;
  }

  boolean isRecent(long now) {
    return isWaiting || now < heldUntil;
  }
}
