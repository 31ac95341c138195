package dev.converge.client;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What a worker says about itself in each response. The client does not depend on the server's
 * modules, so it has its own copies of their two hash functions; the tests of both sides check
 * {@code partition-vectors.txt}. A wrong result would only cost a hop.
 *
 * @param partitions the region's number of partitions
 * @param hosted has a bit for each partition that is open at the worker
 */
record Placement(String region, int partitions, int keySegments, long hosted) {
  static final String HEADER = "Converge-Placement";

  private static final int BUCKETS = 4_096;

  /** Parses the header, ignoring unknown fields; empty if it is invalid. */
  static Optional<Placement> parse(String header) {
    Map<String, String> fields = new HashMap<>();
    for (String field : header.split(",", -1)) {
      int equals = field.indexOf('=');
      fields.put(field.substring(0, Math.max(0, equals)).strip(), field.substring(equals + 1));
    }
    String region = fields.get("region");
    String numbers = fields.get("hosted");
    if (region == null || numbers == null) {
      return Optional.empty();
    }
    try {
      int partitions = Integer.parseInt(fields.getOrDefault("partitions", ""));
      int keySegments = Integer.parseInt(fields.getOrDefault("key-segments", ""));
      long hosted = 0;
      for (String number : numbers.split("[() ]", -1)) {
        hosted |= number.isEmpty() ? 0 : 1L << Integer.parseInt(number);
      }
      return partitions < 1 || partitions > Long.SIZE
          ? Optional.empty()
          : Optional.of(new Placement(region, partitions, keySegments, hosted));
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }

  /** Returns whether this worker hosts a partition in the region of {@code other}. */
  boolean hosts(int partition, Placement other) {
    return (hosted & (1L << partition)) != 0
        && region.equals(other.region)
        && partitions == other.partitions;
  }

  /** Returns the top bits of the SHA-256 hash of the id's first segments. */
  int ofEntity(String id) {
    int end = -1;
    for (int segment = 0; segment < keySegments; segment++) {
      end = id.indexOf('/', end + 1);
      if (end < 0) {
        break;
      }
    }
    byte[] key = (end < 0 ? id : id.substring(0, end)).getBytes(StandardCharsets.UTF_8);
    try {
      byte first = MessageDigest.getInstance("SHA-256").digest(key)[0];
      return (Byte.toUnsignedInt(first) * partitions) >>> Byte.SIZE;
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JVM does not provide SHA-256", e);
    }
  }

  /** Returns the partition of the key's bucket: FNV-1a over UTF-16 code units, with a final mix. */
  int ofStoreKey(String key) {
    int hash = 0x811c9dc5;
    for (int i = 0; i < key.length(); i++) {
      hash = (hash ^ key.charAt(i)) * 0x01000193;
    }
    hash ^= hash >>> 15;
    hash *= 0x2c1b3c6d;
    hash ^= hash >>> 12;
    return (hash & (BUCKETS - 1)) * partitions / BUCKETS;
  }
}
