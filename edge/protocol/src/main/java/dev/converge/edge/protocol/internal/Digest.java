package dev.converge.edge.protocol.internal;

/**
 * A digest of a sample of the states that a device holds. The entities are divided into parts by
 * the hash of their names, so that a gateway can check one part at a bounded cost.
 *
 * @param part the part that is summed, from 0
 * @param parts the number of parts
 * @param sum the sum of the hashes of its states, modulo 2<sup>32</sup>
 */
public record Digest(int part, int parts, long sum) {
  /** The number of states that a part should have on average, at most. */
  public static final int STATES = 256;

  private static final long MASK = 0xffff_ffffL;

  /**
   * Checks the ranges.
   *
   * @throws IllegalArgumentException if a number is out of range
   */
  public Digest {
    if (part < 0 || part >= parts || sum < 0 || sum > MASK) {
      throw new IllegalArgumentException(
          "a digest must be [part, parts, sum], with 0 <= part < parts and a 32-bit sum");
    }
  }

  /** Returns an empty digest for a device that holds this many states; any number picks a part. */
  public static Digest sample(int states, long random) {
    int parts = states / STATES + 1;
    return new Digest((int) Math.floorMod(random, (long) parts), parts, 0);
  }

  /** Returns whether an entity belongs to this part. */
  public boolean has(String type, String id) {
    return hash(type + '|' + id) % parts == part;
  }

  /** Adds a state. One of another part, or without events ({@code time} 0), changes nothing. */
  public Digest with(String type, String id, String seen, long time) {
    return time == 0 || !has(type, id)
        ? this
        : new Digest(part, parts, (sum + hash(type + '|' + id + '|' + seen + '|' + time)) & MASK);
  }

  /** Computes 32-bit FNV-1a over UTF-16 units. */
  static long hash(String text) {
    int hash = 0x811c9dc5;
    for (int i = 0; i < text.length(); i++) {
      hash = (hash ^ text.charAt(i)) * 0x01000193;
    }
    return hash & MASK;
  }
}
