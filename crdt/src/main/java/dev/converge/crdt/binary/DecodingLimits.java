package dev.converge.crdt.binary;

/**
 * Limits on the memory and stack that decoding untrusted bytes may use.
 *
 * <p>In addition to these limits, every count is checked against the remaining input, so that a
 * forged count cannot cause a large allocation. Immutable and thread-safe.
 *
 * @param maxBytes the maximum input size, before and after decompression
 * @param maxDepth the maximum nesting depth of maps
 * @param maxElements the maximum number of elements, keys, dots or replicas in one collection. It
 *     also limits the out-of-order dots of a causal context
 * @param maxStringBytes the maximum size of a string or byte array, in bytes
 */
public record DecodingLimits(int maxBytes, int maxDepth, int maxElements, int maxStringBytes) {
  /** The defaults: 256 MiB of input, 32 levels, 4 million elements and strings of 16 MiB. */
  public static final DecodingLimits DEFAULT =
      new DecodingLimits(256 << 20, 32, 4_000_000, 16 << 20);

  /** Limits sizes only by the length of the input. For flat formats that are read completely. */
  public static final DecodingLimits INPUT_SIZE =
      new DecodingLimits(Integer.MAX_VALUE, DEFAULT.maxDepth, Integer.MAX_VALUE, Integer.MAX_VALUE);

  /**
   * Checks that all limits are positive.
   *
   * @throws IllegalArgumentException if a limit is not positive
   */
  public DecodingLimits {
    if (maxBytes < 1 || maxDepth < 1 || maxElements < 1 || maxStringBytes < 1) {
      throw new IllegalArgumentException(
          "all limits must be positive, but were "
              + maxBytes
              + " bytes, "
              + maxDepth
              + " levels, "
              + maxElements
              + " elements and "
              + maxStringBytes
              + " bytes per string");
    }
  }

  /** Returns a copy with a different {@link #maxBytes}. */
  public DecodingLimits withMaxBytes(int bytes) {
    return new DecodingLimits(bytes, maxDepth, maxElements, maxStringBytes);
  }

  /** Returns a copy with a different {@link #maxDepth}. */
  public DecodingLimits withMaxDepth(int depth) {
    return new DecodingLimits(maxBytes, depth, maxElements, maxStringBytes);
  }

  /** Returns a copy with a different {@link #maxElements}. */
  public DecodingLimits withMaxElements(int elements) {
    return new DecodingLimits(maxBytes, maxDepth, elements, maxStringBytes);
  }

  /** Returns a copy with a different {@link #maxStringBytes}. */
  public DecodingLimits withMaxStringBytes(int bytes) {
    return new DecodingLimits(maxBytes, maxDepth, maxElements, bytes);
  }
}
