package dev.converge.replica.peer;

import dev.converge.replica.clock.PeerClock;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * An estimate of a peer's clock skew from the times in its messages. Transit delay makes the peer
 * look behind, so the sample that is furthest ahead counts, as the quickest, plus half of the
 * smallest round trip (NTP's clock filter, RFC 5905). The samples of {@value #SAMPLES} heartbeat
 * intervals are kept, however many messages arrive, so that they outlast a queue. Single-threaded.
 * Milliseconds.
 */
final class ClockWatch {
  private static final int SAMPLES = 8;

  private final long limit;
  private final long interval;
  private final long[] samples = new long[SAMPLES];
  private final long[] offsets = new long[SAMPLES];
  private int count;
  private long intervalStart;
  private long heard;
  private long heardAt;
  private boolean isOff;

  ClockWatch(long limit, long heartbeat) {
    this.limit = limit;
    this.interval = heartbeat * 3 / 4; // heartbeats arrive with jitter
  }

  /**
   * Adds a sample from a message sent at {@code theirs}.
   *
   * @return whether the peer's clock came to be off, or right again, with this one
   */
  boolean sample(long theirs, long mine, LinkLoad load, long monotonic) {
    // A wild number must not wrap around.
    long skew = Math.max(-(1L << 60), Math.min(1L << 60, theirs)) - mine + load.minRoundTrip() / 2;
    if (count == 0 || monotonic - intervalStart >= interval) {
      intervalStart = monotonic;
      samples[count++ % SAMPLES] = skew;
    } else {
      samples[(count - 1) % SAMPLES] = Math.max(samples[(count - 1) % SAMPLES], skew);
    }
    boolean before = isOff;
    long now = skew().orElse(0);
    // The first messages may have waited for a node that starts, which makes the peer look behind.
    boolean isTold = now > 0 || count >= SAMPLES;
    // So does a queue that has lasted through all samples.
    long queued = now < 0 && !before ? load.roundTrip() - load.minRoundTrip() : 0;
    // Half the limit brings it back, so that it is not said again and again.
    isOff = isTold && Math.abs(now) - queued > (before ? limit / 2 : limit);
    return isOff != before;
  }

  /** Relates a message sent at {@code theirs} to this node's monotonic clock. */
  void heard(long theirs, long monotonic) {
    offsets[(int) (heard++ % SAMPLES)] =
        Math.max(-(1L << 60), Math.min(1L << 60, theirs)) - monotonic;
    heardAt = monotonic;
  }

  /**
   * Returns the peer's clock; null without samples. Unlike {@link #skew}, this does not depend on
   * this node's wall clock, so a comparison shows a jump of that at once.
   */
  @Nullable PeerClock read(long monotonic, long roundTrip) {
    if (heard == 0) {
      return null;
    }
    long last = offsets[(int) ((heard - 1) % SAMPLES)];
    long quickest = last;
    for (int i = 0; i < Math.min(heard, SAMPLES); i++) {
      quickest = Math.max(quickest, offsets[i]);
    }
    return new PeerClock(last + monotonic, quickest + monotonic, roundTrip, monotonic - heardAt);
  }

  boolean isOff() {
    return isOff;
  }

  /** Returns the skew, positive if the peer's clock is ahead; empty without samples. */
  OptionalLong skew() {
    if (count == 0) {
      return OptionalLong.empty();
    }
    long most = Long.MIN_VALUE;
    for (int i = 0; i < Math.min(count, SAMPLES); i++) {
      most = Math.max(most, samples[i]);
    }
    return OptionalLong.of(most);
  }
}
