package dev.converge.node.storage;

import java.security.SecureRandom;
import java.util.function.LongSupplier;

/**
 * Generates incarnation numbers: milliseconds since the Unix epoch, then 20 random bits. They
 * increase as long as the wall clock does. Two for the same name in the same millisecond collide
 * with a chance of one in a million. Thread-safe.
 */
public final class Incarnations implements LongSupplier {
  private static final int RANDOM_BITS = 20;

  private final LongSupplier wallMillis;
  private final SecureRandom random = new SecureRandom();
  private long last;

  public Incarnations(LongSupplier wallMillis) {
    this.wallMillis = wallMillis;
  }

  @Override
  public synchronized long getAsLong() {
    long next = (wallMillis.getAsLong() << RANDOM_BITS) | random.nextInt(1 << RANDOM_BITS);
    last = Math.max(next, last + 1);
    return last;
  }
}
