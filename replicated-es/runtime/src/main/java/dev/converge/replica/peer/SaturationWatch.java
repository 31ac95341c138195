package dev.converge.replica.peer;

import dev.converge.replica.peer.PeerStatus.Saturation;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Compares the write rate with the rate at which a peer acknowledges rows, while rows wait for the
 * link without a break. A minute must pass first, so that a burst raises no alarm. Single-threaded.
 * Milliseconds.
 */
final class SaturationWatch {
  private static final long PERIOD = 60_000;
  private static final long STEP = 5_000;

  /** A link that is just enough is always busy too, and its rates differ by chance. */
  private static final long MIN_LAG_SECONDS = 10;

  private record Sample(long at, long written, long delivered) {}

  private final Deque<Sample> samples = new ArrayDeque<>();
  private Saturation saturation = Saturation.NONE;

  /** Takes the end of the own log, and the position up to which the peer has stored it. */
  void update(long now, boolean isSaturated, long written, long delivered) {
    if (!isSaturated) {
      samples.clear();
      saturation = Saturation.NONE;
      return;
    }
    if (!samples.isEmpty() && now - samples.getLast().at() < STEP) {
      return;
    }
    samples.add(new Sample(now, written, delivered));
    if (now - samples.element().at() >= PERIOD) {
      Sample first = samples.remove();
      double seconds = (now - first.at()) / 1_000.0;
      double rate = (delivered - first.delivered()) / seconds;
      saturation =
          written - delivered > MIN_LAG_SECONDS * rate
              ? new Saturation((written - first.written()) / seconds, rate)
              : Saturation.NONE;
    }
  }

  Saturation saturation() {
    return saturation;
  }
}
