package dev.converge.replica.membership.join;

import dev.converge.crdt.clock.ReplicaId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Sizes the pages of an export by how soon each joiner asks for the next. All partitions share one
 * link, and with full pages on a narrow one, their cursors would expire between two requests.
 */
final class PageSizes {
  private static final int FIRST_BYTES = 32 << 10;
  private static final long QUICK = Duration.ofSeconds(4).toNanos();
  private static final long SLOW = Duration.ofSeconds(16).toNanos();

  private record Page(int bytes, long askedAt) {}

  private final int maxBytes;

  /** By name, so that further incarnations take no memory. */
  private final Map<String, Page> last = new HashMap<>();

  PageSizes(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Returns the size of the page that a joiner asks for at this monotonic time. */
  int next(ReplicaId joiner, boolean isFirst, long nanos) {
    Page before = last.get(joiner.name());
    long bytes = FIRST_BYTES;
    if (!isFirst && before != null) {
      long took = nanos - before.askedAt();
      bytes =
          took < QUICK ? 2L * before.bytes() : took > SLOW ? before.bytes() / 2 : before.bytes();
    }
    int size = (int) Math.min(maxBytes, Math.max(FIRST_BYTES, bytes));
    last.put(joiner.name(), new Page(size, nanos));
    return size;
  }
}
