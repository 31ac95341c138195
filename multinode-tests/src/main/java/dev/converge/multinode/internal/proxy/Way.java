package dev.converge.multinode.internal.proxy;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** The delay and loss applied to all connections from one node to another. Thread-safe. */
public final class Way {
  private final AtomicLong delayNanos = new AtomicLong();
  private volatile boolean lost;

  /** Creates a direction without delay or loss. */
  public Way() {}

  /** Delays each byte from now on, without limiting bandwidth. */
  public void delay(Duration delay) {
    delayNanos.set(delay.toNanos());
  }

  /** Sets whether bytes sent from now on are dropped. */
  public void lose(boolean loses) {
    lost = loses;
  }

  long delayNanos() {
    return delayNanos.get();
  }

  boolean isLost() {
    return lost;
  }
}
