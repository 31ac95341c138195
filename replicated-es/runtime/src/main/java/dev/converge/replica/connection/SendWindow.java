package dev.converge.replica.connection;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Limits the bytes that a connection has in the socket and the network, where no message can
 * overtake them. TCP alone would fill every buffer on the way, which is minutes on a narrow link.
 *
 * <p>The sender puts a mark behind each slice, and the receiver echoes it with its arrival time.
 * The bytes ahead of a mark, divided by its round trip, are the rate of delivery. The window is
 * what that rate delivers in a round trip plus {@link #TARGET}, as in FAST TCP (Wei and others,
 * 2006). Queueing is measured in the forward direction only, as in LEDBAT (RFC 6817), so that a
 * congested way back does not shrink the window. Single-threaded. Milliseconds.
 */
final class SendWindow {
  /** The time for which data should wait in queues that this node does not control. */
  static final long TARGET = 200;

  /** About one packet; smaller slices would cost more in headers. */
  private static final int MIN_SLICE = 1_400;

  private static final long MIN = 2L * MIN_SLICE;

  /** Several peers that begin at once must not hold up a narrow line's heartbeats for too long. */
  private static final long INITIAL = 4L * MIN_SLICE;

  /** What a larger window keeps after a pause: as much as TCP then sends at once. */
  private static final long RESTART = 10L * MIN_SLICE;

  private static final long MAX = 32 << 20;

  /** The longest time between two marks, and the shortest in which an unused window decays. */
  private static final long PERIOD = 1_000;

  /** The number of marks without a queue of this connection after which delays are relearned. */
  private static final int UNLOADED_MARKS = 16;

  private record Mark(long offset, long inFlight, long at) {}

  /** A minimum that forgets old samples on demand, because routes change and clocks drift. */
  private static final class Minimum {
    long value = Long.MAX_VALUE;
    private long recent = Long.MAX_VALUE;

    void add(long sample) {
      value = Math.min(value, sample);
      recent = Math.min(recent, sample);
    }

    void forget() {
      value = recent;
      recent = Long.MAX_VALUE;
    }
  }

  private final Deque<Mark> marks = new ArrayDeque<>();
  private final Minimum leastOneWay = new Minimum();
  private final Minimum leastRoundTrip = new Minimum();

  private long size = INITIAL;
  private long sent;
  private long delivered;
  private long marked;
  private long markedAt;
  private int echoed;
  private int unloaded;

  /** The first one-way time, which is mostly the difference between the two clocks. */
  private int clockOffset;

  private long roundTrip = -1;

  /** The most that was in flight since {@code peakSince}. */
  private long peak;

  private long peakSince;

  SendWindow(long now) {
    markedAt = now - PERIOD;
    peakSince = now;
  }

  /** Returns how many bytes may be written at once; 0 if the window is full. */
  int room() {
    return sent - delivered >= size ? 0 : slice();
  }

  private int slice() {
    return Math.clamp(size / 4, MIN_SLICE, Frame.MAX_PAYLOAD);
  }

  /** Counts written bytes, and returns whether a mark must follow them. */
  boolean wrote(int bytes, long now) {
    sent += bytes;
    if (sent - marked < Math.max(MIN_SLICE, size / 4) && now - markedAt < PERIOD) {
      return false;
    }
    marks.add(new Mark(sent, sent - delivered, now));
    marked = sent;
    markedAt = now;
    return true;
  }

  /**
   * Handles an echo.
   *
   * @param count the number of marks that the receiver has seen; it may wrap around
   * @param arrivedAt when the last of them arrived, on the receiver's clock; likewise
   */
  void echoed(int count, int arrivedAt, long now) {
    Mark mark = null;
    for (; count - echoed > 0 && !marks.isEmpty(); echoed++) {
      mark = marks.remove();
    }
    if (mark == null) {
      return;
    }
    int oneWay = arrivedAt - (int) mark.at();
    clockOffset = roundTrip < 0 ? oneWay : clockOffset;
    oneWay -= clockOffset;
    delivered = mark.offset();
    roundTrip = now - mark.at();
    leastOneWay.add(oneWay);
    leastRoundTrip.add(roundTrip);
    // A delay that remains without this connection's data is not its queue. Yielding to it for
    // good would leave the link to other programs.
    if ((size == MIN || mark.inFlight() <= MIN) && ++unloaded % UNLOADED_MARKS == 0) {
      leastOneWay.forget();
      leastRoundTrip.forget();
    }
    resize(mark.inFlight(), Math.min(roundTrip, oneWay - leastOneWay.value), now);
  }

  private void resize(long inFlight, long queued, long now) {
    long fitting =
        queued < TARGET / 4 ? 2 * inFlight : inFlight * (roundTrip - queued + TARGET) / roundTrip;
    if (queued > TARGET) {
      size = Math.max(MIN, Math.min(size, Math.max(size / 2, fitting)));
    } else {
      size = Math.min(MAX, Math.max(size, Math.min(2 * inFlight, fitting)));
    }
    // A window that is not used says nothing about the link, which may have narrowed (RFC 2861).
    peak = Math.max(peak, inFlight);
    if (now - peakSince >= Math.max(PERIOD, 4 * roundTrip)) {
      if (peak < size / 2) {
        size = Math.max(Math.clamp(size, INITIAL, RESTART), 2 * peak);
      }
      peak = 0;
      peakSince = now;
    }
  }

  /** Returns the latest round trip, or the age of an older mark without an echo; 0 if unknown. */
  long roundTrip(long now) {
    return Math.max(Math.max(0, roundTrip), marks.isEmpty() ? 0 : now - marks.element().at());
  }

  /** Returns the round trip without queueing; 0 if unknown. */
  long minRoundTrip() {
    return roundTrip < 0 ? 0 : leastRoundTrip.value;
  }
}
