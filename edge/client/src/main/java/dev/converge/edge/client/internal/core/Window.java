package dev.converge.edge.client.internal.core;

import dev.converge.edge.client.internal.value.Moment;

/**
 * The size of messages in one direction, adapted so that an exchange takes about two seconds: long
 * enough to fill a slow link, and short enough that a disconnection loses little and an urgent
 * write need not wait.
 *
 * @param size characters of commands or states in a message
 * @param sentAt when the last exchange began, by the monotonic clock
 */
record Window(int size, long sentAt) {
  private static final int SMALLEST = 2 << 10;

  /** Smaller pages spend more than a tenth of the link on headers and cursors. */
  private static final int EFFICIENT_PAGE = 8 << 10;

  private static final int LARGEST = 256 << 10;
  private static final long QUICK = 1_500;
  private static final long SLOW = 3_000;

  Window sent(Moment now) {
    return new Window(size, now.steady());
  }

  /**
   * Adapts the size to a response time. A message that was mostly empty says nothing about larger
   * ones.
   */
  Window responded(Moment now, int used) {
    long took = now.steady() - sentAt;
    if (took > SLOW) {
      return halved();
    }
    return took < QUICK && used > size / 2 ? new Window(Math.min(LARGEST, size * 2), sentAt) : this;
  }

  /** Works like {@link #responded} for a page of states. Only failures make those inefficient. */
  Window received(Moment now, boolean isFull) {
    Window next = responded(now, isFull ? size : 0);
    return next.size < size && next.size < EFFICIENT_PAGE ? this : next;
  }

  /** Returns whether the link has proved too slow for a command of this size in one message. */
  boolean isTooSlowFor(int characters) {
    return size == SMALLEST && characters > SMALLEST;
  }

  Window halved() {
    return new Window(Math.max(SMALLEST, size / 2), sentAt);
  }
}
