package dev.converge.node.store;

/**
 * The size limits of writes and values, in estimated encoded bytes.
 *
 * <p>A value of many parts (a set, a map, a text) travels in pieces, so only what one write brings
 * has to fit into a message.
 *
 * @param valueBytes the largest value of one key. One that is larger already, by an earlier limit
 *     or by writes of several nodes at once, can be read and removed, and parts of it too
 * @param writeBytes the largest single write; well below {@code
 *     pekko.remote.artery.advanced.maximum-frame-size}
 * @param keys how many keys; what other nodes have comes beyond that
 */
public record StoreLimits(int valueBytes, int writeBytes, int keys) {
  /**
   * 32 MiB a value, which a heap of 512 MB carries; 512 KiB a write (for frames of 2 MiB); 10
   * million keys.
   */
  public static final StoreLimits DEFAULT = new StoreLimits(32 << 20, 512 << 10, 10_000_000);

  /**
   * Checks that the limits are positive and that a value holds at least one write.
   *
   * @throws IllegalArgumentException if a limit is below 1 or a write may be larger than a value
   */
  public StoreLimits {
    if (writeBytes < 1 || valueBytes < writeBytes || keys < 1) {
      throw new IllegalArgumentException(
          "limits are positive and a value holds at least one write, not "
              + valueBytes
              + " and "
              + writeBytes
              + " bytes, and "
              + keys
              + " keys");
    }
  }

  /** Returns a copy with values of up to {@code bytes}. */
  public StoreLimits withValues(int bytes) {
    return new StoreLimits(bytes, writeBytes, keys);
  }
}
