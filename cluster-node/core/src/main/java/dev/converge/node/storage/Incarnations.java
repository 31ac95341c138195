package dev.converge.node.storage;

import dev.converge.crdt.clock.ReplicaId;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Generates incarnation numbers: milliseconds since the Unix epoch, then a mark of 12 bits and 8
 * random bits. They increase as long as the wall clock does, and within one process in any case.
 * Thread-safe.
 */
public final class Incarnations implements LongSupplier {
  private static final int LOW_BITS = 20;
  private static final int RANDOM_BITS = 8;

  /** Releases up to 4 have random bits in its place. */
  private static final long MARK = 0xC05;

  private final LongSupplier wallMillis;
  private final SecureRandom random = new SecureRandom();
  private long last;

  public Incarnations(LongSupplier wallMillis) {
    this.wallMillis = wallMillis;
  }

  @Override
  public synchronized long getAsLong() {
    long next = Math.max(at(wallMillis.getAsLong()), last + 1);
    last = isMarked(next) ? next : at((next >>> LOW_BITS) + 1);
    return last;
  }

  private long at(long millis) {
    return millis << LOW_BITS | MARK << RANDOM_BITS | random.nextInt(1 << RANDOM_BITS);
  }

  private static boolean isMarked(long incarnation) {
    return incarnation % (1 << LOW_BITS) >>> RANDOM_BITS == MARK;
  }

  /**
   * Returns what tells a replica from one with the same display name in another cluster, or after
   * another restore. It is empty for the replicas of older releases, whose events may have been
   * delivered under ids without it.
   */
  public static Optional<String> publicId(ReplicaId replica) {
    return isMarked(replica.incarnation())
        ? Optional.of(Long.toString(replica.incarnation(), Character.MAX_RADIX))
        : Optional.empty();
  }
}
