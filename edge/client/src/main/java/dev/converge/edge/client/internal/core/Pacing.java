package dev.converge.edge.client.internal.core;

import dev.converge.edge.client.core.NetworkQuality;
import dev.converge.edge.client.core.Queued;

/**
 * The message sizes and send rate that the connection and the gateways can sustain. It outlasts
 * sessions.
 *
 * @param up the window for commands
 * @param down the window for states
 * @param quality the network quality that the platform reports
 * @param notBefore the end of the pause that a gateway has asked for, by the monotonic clock
 * @param items the most writes that the gateway accepts in the next message; 0 for any number
 * @param suspects the most writes per message while the device searches for the write that gets
 *     messages rejected; 0 otherwise
 * @param isCriticalOnly whether the application holds back all writes that are not critical
 */
record Pacing(
    Window up,
    Window down,
    NetworkQuality quality,
    long notBefore,
    int items,
    int suspects,
    boolean isCriticalOnly) {
  /** Starts with sizes that a 50 kbit/s link carries in time, even without compression. */
  static Pacing on(NetworkQuality quality) {
    return new Pacing(
        new Window(8 << 10, 0), new Window(16 << 10, 0), quality, Long.MIN_VALUE, 0, 0, false);
  }

  Pacing up(Window next) {
    return new Pacing(next, down, quality, notBefore, items, suspects, isCriticalOnly);
  }

  Pacing down(Window next) {
    return new Pacing(up, next, quality, notBefore, items, suspects, isCriticalOnly);
  }

  Pacing slowed(long until, int most) {
    return new Pacing(up, down, quality, until, most, suspects, isCriticalOnly);
  }

  Pacing suspects(int most) {
    return new Pacing(up, down, quality, notBefore, items, most, isCriticalOnly);
  }

  Pacing criticalOnly(boolean isOn) {
    return new Pacing(up, down, quality, notBefore, items, suspects, isOn);
  }

  /**
   * Returns whether a write is sent only if it is critical, or a critical one depends on it. One
   * that was sent before needs its verdict, and may have to be stored again.
   */
  boolean restricts(Queued write) {
    return isCriticalOnly && write.lastTry() == 0;
  }

  int mostItems() {
    int most = items == 0 ? quality.items : Math.min(items, quality.items);
    return suspects == 0 ? most : Math.min(suspects, most);
  }
}
