package dev.converge.node.sync.gateway;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.EntityState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The pages that a long poll may still get without another request. Each is the response to the
 * poll that the device would have sent, so pushed pages pass the same checks as all others. Used by
 * one thread at a time.
 */
final class PushWindow {
  static final int MOST_PAGES = 16;

  /**
   * On a slow link, further pages would queue up, where a later poll gets only the newest states.
   */
  static final int MOST_BYTES = 16 << 10;

  private final Frame.Got poll;
  private final long began = System.nanoTime();
  private int pages;
  private long bytes;
  private @Nullable String cursor;

  private PushWindow(Frame.Got poll) {
    this.poll = poll;
  }

  /** Returns null unless a message is a long poll for nothing but changes. */
  static @Nullable PushWindow of(List<Frame> message) {
    return message.size() == 1
            && message.get(0) instanceof Frame.Got got
            && SessionFrames.isOnlyForNews(got)
        ? new PushWindow(got)
        : null;
  }

  /**
   * Marks the page of a response if another will follow.
   *
   * @param isLatest whether the device has sent no {@code got} or {@code hello} since the poll
   */
  List<Frame> mark(List<Frame> response, boolean isLatest) {
    cursor = null;
    int last = response.size() - 1;
    if (!isLatest
        || ++pages >= MOST_PAGES
        || bytes >= (poll.room() == 0 ? MOST_BYTES : Math.min(poll.room(), MOST_BYTES))
        || millisLeft() <= 0
        || !(response.get(last) instanceof Frame.Changes page && isPlain(page))
        || (page.items().isEmpty()
            && response.stream().noneMatch(Frame.Verdicts.class::isInstance))) {
      return response;
    }
    cursor = page.from();
    List<Frame> marked = new ArrayList<>(response);
    marked.set(last, page.continued());
    return marked;
  }

  /** Returns whether a device always takes the page, and needs to send nothing in return. */
  private static boolean isPlain(Frame.Changes page) {
    for (EntityState item : page.items()) {
      if (item.together() || (item.state() == null && item.patch() == null)) {
        return false;
      }
    }
    return !page.more() && !page.lagging() && page.access() == null && page.sums() == null;
  }

  /** Returns the poll that follows a response of this size; null if the window has ended. */
  Frame.@Nullable Got after(int size) {
    bytes += size;
    return cursor == null
        ? null
        : new Frame.Got(poll.ask(), cursor, List.of(), Math.max(1, millisLeft()), poll.room());
  }

  private long millisLeft() {
    return Math.min(poll.delay(), Downstream.LONGEST_DELAY.toMillis())
        - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
  }
}
