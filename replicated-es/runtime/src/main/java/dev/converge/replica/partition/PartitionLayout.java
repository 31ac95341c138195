package dev.converge.replica.partition;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The assignment of entities to partitions. The partition key is the first segments of an entity's
 * id, whatever its type, and the partition is the top bits of the key's SHA-256 hash. Stored data
 * depends on this function, so it must never change. Immutable.
 *
 * @param count the number of partitions, a power of two up to {@value #MAX_COUNT}
 * @param keySegments how many segments, separated by {@code /}, form the key; 0 if a single
 *     partition was configured without keys
 */
public record PartitionLayout(int count, int keySegments) {
  /** The most partitions. A session token has an entry for each partition and node. */
  public static final int MAX_COUNT = 64;

  /** The default: one partition, without keys. */
  public static final PartitionLayout SINGLE = new PartitionLayout(1, 0);

  /**
   * Validates the numbers.
   *
   * @throws IllegalArgumentException if one is out of range
   */
  public PartitionLayout {
    if (count < 1 || count > MAX_COUNT || Integer.bitCount(count) != 1) {
      throw new IllegalArgumentException(
          "the partition count must be a power of two from 1 to 64, but was " + count);
    }
    if (keySegments < (count == 1 ? 0 : 1)) {
      throw new IllegalArgumentException(
          "a partition key must have at least one segment, but key-segments was " + keySegments);
    }
  }

  /** Returns whether there is more than one partition. */
  public boolean isPartitioned() {
    return count > 1;
  }

  /** Returns the partition key of an entity id; the whole id if it has no further segments. */
  public String keyOf(String id) {
    int end = keyEnd(id);
    return end < 0 ? id : id.substring(0, end);
  }

  /** Returns the number of the partition that holds the entities with this id. */
  public int partitionOf(String id) {
    if (count == 1) {
      return 0;
    }
    byte first = sha256().digest(keyOf(id).getBytes(StandardCharsets.UTF_8))[0];
    return (Byte.toUnsignedInt(first) * count) >>> Byte.SIZE;
  }

  /** Returns the partitions that can hold ids with this prefix: one if it has a whole key. */
  public List<Integer> partitionsOf(String prefix) {
    return keyEnd(prefix) < 0
        ? IntStream.range(0, count).boxed().toList()
        : List.of(partitionOf(prefix));
  }

  /** Returns the identity of a partition. */
  public PartitionId id(int number) {
    return new PartitionId(number, count);
  }

  /** Returns the index of the separator that ends the key, or -1. */
  private int keyEnd(String id) {
    int end = -1;
    for (int segment = 0; segment < keySegments; segment++) {
      end = id.indexOf('/', end + 1);
      if (end < 0) {
        break;
      }
    }
    return end;
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JVM does not provide SHA-256", e);
    }
  }
}
