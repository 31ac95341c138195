package dev.converge.node.store.internal;

/**
 * The size limits of writes and values, in estimated encoded bytes.
 *
 * <p>A value with many parts (a set, a map, a text) is replicated in chunks, so only the delta of a
 * single write has to fit into a message.
 *
 * @param valueBytes the maximum size of one key's value. A value that already exceeds it, because
 *     the limit was lowered or nodes wrote concurrently, can still be read and deleted, entirely or
 *     in part
 * @param writeBytes the maximum size of a single write; must be well below {@code
 *     pekko.remote.artery.advanced.maximum-frame-size}
 * @param keys the maximum number of keys; keys replicated from other nodes are accepted beyond it
 */
public record StoreLimits(int valueBytes, int writeBytes, int keys) {
  /**
   * The defaults: 32 MiB per value, which fits a 512 MB heap; 512 KiB per write, for 2 MiB frames;
   * and 10 million keys.
   */
  public static final StoreLimits DEFAULT = new StoreLimits(32 << 20, 512 << 10, 10_000_000);

  /**
   * Checks that the limits are positive and that a value can hold at least one write.
   *
   * @throws IllegalArgumentException if a limit is below 1, or {@code writeBytes} exceeds {@code
   *     valueBytes}
   */
  public StoreLimits {
    if (writeBytes < 1 || valueBytes < writeBytes || keys < 1) {
      throw new IllegalArgumentException(
          "limits must be positive and valueBytes must be at least writeBytes, but"
              + " valueBytes was "
              + valueBytes
              + ", writeBytes "
              + writeBytes
              + " and keys "
              + keys);
    }
  }

  /** Returns a copy whose maximum value size is {@code bytes}. */
  public StoreLimits withValues(int bytes) {
    return new StoreLimits(bytes, writeBytes, keys);
  }
}
