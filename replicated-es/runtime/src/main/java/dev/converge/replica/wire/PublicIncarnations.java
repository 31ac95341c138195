package dev.converge.replica.wire;

import dev.converge.crdt.clock.ReplicaId;
import java.util.Optional;

/**
 * The incarnations that appear in the ids of published events. Those of release 4 and older must
 * not, because their events may have been delivered under shorter ids. These releases use every
 * value of the random bits, so public incarnations have a range of their own, which the clock of
 * such a release reaches only in September 2039. Every dot thus tells which kind it has. Pure.
 */
public final class PublicIncarnations {
  private static final long FIRST = 1L << 61;

  /** About 35 years. Unlike setting a bit, adding keeps the order beyond 2039. */
  private static final long OFFSET = 1L << 60;

  private static final int RANDOM_BITS = 20;

  private PublicIncarnations() {}

  /** Returns the public incarnation for a number of milliseconds and 20 random bits. */
  public static long of(long generated) {
    return generated + OFFSET;
  }

  /**
   * Returns when an incarnation began by its node's clock, in milliseconds since the Unix epoch.
   */
  public static long millisOf(ReplicaId replica) {
    long incarnation = replica.incarnation();
    return (incarnation >= FIRST ? incarnation - OFFSET : incarnation) >> RANDOM_BITS;
  }

  /**
   * Moves a successor's incarnation into the range of its predecessor. A crash during an upgrade
   * thus changes neither the format of ids, nor what an older release can succeed.
   */
  public static long succeeding(ReplicaId predecessor, long incarnation) {
    return predecessor.incarnation() < FIRST && incarnation >= FIRST
        ? incarnation - OFFSET
        : incarnation;
  }

  /**
   * Returns what tells a replica from one with the same display name in another cluster, or after
   * another restore; empty unless its incarnation is public.
   */
  public static Optional<String> shown(ReplicaId replica) {
    return replica.incarnation() >= FIRST
        ? Optional.of(Long.toString(replica.incarnation(), Character.MAX_RADIX))
        : Optional.empty();
  }
}
