package dev.converge.replica.peer;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.wire.BatchMark;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends the local log to one peer, in a sliding window that moves with acknowledgements of what is
 * <em>stored</em>. Rows come from memory, or page by page from the database.
 *
 * <pre>
 * acked ≤ ... next - 1        in flight: at most a window of them
 * next ... last               to be sent
 * </pre>
 *
 * <p>It has no timer, because it cannot tell slow rows from lost ones. Rows are sent again after a
 * handshake, or when the peer {@linkplain #lacks says that it lacks them}. A peer that stores
 * nothing, because of fencing or an unreachable database, therefore costs one window.
 * Single-threaded, without clock or I/O.
 */
final class LogSender {
  /** The sender's next action. */
  sealed interface Step {
    /** Send these. */
    record Send(List<LogRow> rows) implements Step {}

    /** Read rows of the own log behind {@code after}, and hand them to {@link #page}. */
    record Read(long after) implements Step {}

    /** The rows behind {@code after} were compacted away: this way the peer cannot get them. */
    record Compacted(long after) implements Step {}
  }

  /**
   * The most windows in flight: what a peer with the same limits can hold if its journal stalls.
   */
  static final int MAX_WINDOWS = 6;

  /** The least window and chunk; less would compress badly. */
  private static final long MIN_BYTES = 16 << 10;

  /**
   * The milliseconds for which a window should keep a narrow link busy. A new row waits behind the
   * window, and a restart of the peer wastes it.
   */
  private static final long NARROW_WINDOW = 2_000;

  /** The milliseconds for which a response may wait on a link that is full. */
  private static final long SLOW_RESPONSE = 30_000;

  /** A chunk, and the number of windows that were in flight with it. */
  private record Sent(long upTo, long bytes, int rows, long at, double windows) {}

  private final ReplicaId self;
  private final RecentRows recent;
  private final LinkSettings.Limits limits;

  private final Deque<Sent> underWay = new ArrayDeque<>();

  private final long pause;

  /** The rows read from the database after {@code pageAfter}, in order. */
  private List<LogRow> page = List.of();

  private long pageAfter;

  /** The database is not to be asked before. */
  private long readAt = Long.MIN_VALUE;

  private boolean isUp;
  private boolean reads;

  /** Set while the rows behind {@code acked} are not to be had. */
  private boolean isStuck;

  /** The last row of the batch that is being sent. A peer acknowledges none of it earlier. */
  private long batchEnd;

  private long acked;
  private long next;

  /** The rows up to this one were sent before the response to the peer's last fetch. */
  private long barrier;

  private long barrierAt;

  /** The number of windows that may be in flight. */
  private double windows;

  private double roundTrip = -1;

  private long bytes;
  private int rows;

  private long resends;

  LogSender(ReplicaId self, RecentRows recent, LinkSettings settings) {
    this.self = self;
    this.recent = recent;
    this.limits = settings.limits();
    this.pause = settings.timing().storeAgain();
  }

  /**
   * Starts sending after a handshake. The peer has the local log up to {@code held}, possibly less
   * than before.
   */
  void start(long held) {
    isUp = true;
    isStuck = false;
    acked = held;
    barrier = held;
    goBack();
  }

  /** Stops sending to a peer that is unreachable or must not get rows. */
  void stop() {
    isUp = false;
    goBack();
    page = List.of();
  }

  private void goBack() {
    underWay.clear();
    bytes = 0;
    rows = 0;
    batchEnd = 0;
    windows = Math.min(1, 2 * minWindows());
    next = acked + 1;
  }

  private double minWindows() {
    return Math.min(1, (double) MIN_BYTES / limits.windowBytes());
  }

  /** Records that the peer has stored the local log up to {@code lsn}. */
  void acked(long lsn, long now, LinkLoad link) {
    if (!isUp || lsn <= acked) {
      return;
    }
    acked = lsn;
    next = Math.max(next, lsn + 1);
    isStuck = false;
    Sent newest = null;
    while (!underWay.isEmpty() && underWay.element().upTo() <= lsn) {
      newest = underWay.remove();
      bytes -= newest.bytes();
      rows -= newest.rows();
    }
    if (newest != null) {
      long took = now - newest.at();
      roundTrip = roundTrip < 0 ? took : 0.875 * roundTrip + 0.125 * took;
      resize(newest.windows(), Math.max(1, took), link);
    }
  }

  /** Sizes the window from the number of them that the peer has stored in so many milliseconds. */
  private void resize(double used, long took, LinkLoad link) {
    long network = link.minRoundTrip();
    // One window keeps the peer's journal busy. Those in the network come on top, twice, so that
    // the rate can grow.
    double enough = Math.min(MAX_WINDOWS, 1 + 2 * used * network / Math.max(took, network));
    windows = Math.min(enough, Math.max(windows, 2 * used));
    if (link.sendsRows()) {
      windows =
          Math.max(minWindows(), Math.min(windows, used * (NARROW_WINDOW + 2 * network) / took));
    }
  }

  /**
   * Handles the peer's request for the rows behind {@code after}, and returns the last row that the
   * response should have. Rows that may still be on their way are left out, and so are those that
   * will follow. The response travels behind them, so what the peer lacks at its next request is
   * lost.
   */
  long lacks(long after, long now, LinkLoad link) {
    if (!isUp || isStuck) {
      return Long.MAX_VALUE;
    }
    if (after < barrier && link.sendsRows() && now - barrierAt < SLOW_RESPONSE) {
      return after; // the peer has asked again without waiting
    }
    long lostUpTo = barrier;
    barrier = next - 1;
    barrierAt = now;
    resends += after < lostUpTo ? 1 : 0;
    return lostUpTo;
  }

  /**
   * Returns the next action; call repeatedly until there is none.
   *
   * @param last the own log's end
   */
  @Nullable Step step(long now, long last) {
    if (!isUp || isStuck || next > last || (next > batchEnd && !hasRoom())) {
      return null;
    }
    int maxRows = Math.min(windowRows() - rows, limits.pageRows());
    long chunkBytes = Math.min(limits.chunkBytes(), Math.max(MIN_BYTES, windowBytes() / 4));
    long maxBytes =
        Math.min(
            chunkBytes, Math.max(Math.min(MIN_BYTES, limits.windowBytes()), windowBytes() - bytes));
    if (!hasRoom()) {
      maxRows = (int) Math.min(batchEnd - next + 1, limits.pageRows());
      maxBytes = chunkBytes;
    }
    List<LogRow> chunk = recent.from(self, next, last, maxRows, maxBytes);
    if (chunk.isEmpty()) {
      chunk = fromPage(maxRows, maxBytes);
    }
    if (chunk.isEmpty()) {
      if (reads || now < readAt) {
        return null;
      }
      reads = true;
      return new Step.Read(next - 1);
    }
    if (chunk.get(0).lsn() != next) {
      isStuck = true;
      page = List.of();
      return new Step.Compacted(next - 1);
    }
    send(chunk, now);
    return new Step.Send(chunk);
  }

  private boolean hasRoom() {
    return bytes < windowBytes() && rows < windowRows();
  }

  private long windowBytes() {
    return (long) (windows * limits.windowBytes());
  }

  private int windowRows() {
    return (int) (Math.max(1, windows) * limits.windowRows());
  }

  /**
   * Returns the page's rows from {@code next} on; they start later only if the earlier rows are
   * gone.
   */
  private List<LogRow> fromPage(int maxRows, long maxBytes) {
    List<LogRow> chunk = new ArrayList<>();
    if (pageAfter >= next) {
      return chunk; // after a step back
    }
    long size = 0;
    for (LogRow row : page) {
      if (row.lsn() < next) {
        continue;
      }
      size += RowSize.of(row);
      if (chunk.size() == maxRows || (!chunk.isEmpty() && size > maxBytes)) {
        break;
      }
      chunk.add(row);
    }
    return chunk;
  }

  /**
   * Accepts the result of a database read.
   *
   * @param after as it was asked
   * @param read null if the database could not be read; it is asked again after a while
   */
  void page(long after, @Nullable List<LogRow> read, long now) {
    reads = false;
    if (read == null) {
      readAt = now + pause;
      return;
    }
    page = read;
    pageAfter = after;
    // There was a row behind it, or nothing would have been read.
    isStuck = isUp && read.isEmpty() && after == next - 1;
  }

  private void send(List<LogRow> chunk, long now) {
    long upTo = chunk.getLast().lsn();
    long size = RowSize.of(chunk);
    bytes += size;
    rows += chunk.size();
    double used =
        Math.max((double) bytes / limits.windowBytes(), (double) rows / limits.windowRows());
    underWay.add(new Sent(upTo, size, chunk.size(), now, used));
    next = upTo + 1;
    boolean mayFill = used >= minWindows(); // only then is it worth decoding the row
    batchEnd = mayFill ? upTo + BatchMark.following(chunk.getLast()) : 0;
    if (!page.isEmpty() && page.getLast().lsn() <= upTo) {
      page = List.of();
    }
  }

  /** Returns the LSN up to which the peer has stored the local log. */
  long acked() {
    return acked;
  }

  /** Returns the bytes in flight. */
  long bytes() {
    return bytes;
  }

  /** Returns how often the peer asked for rows that were lost. */
  long resends() {
    return resends;
  }

  /** Returns the smoothed round trip, in milliseconds, with the peer's commit; -1 if unknown. */
  long roundTrip() {
    return roundTrip < 0 ? -1 : Math.round(roundTrip);
  }
}
