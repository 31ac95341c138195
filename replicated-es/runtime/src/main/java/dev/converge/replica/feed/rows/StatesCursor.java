package dev.converge.replica.feed.rows;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.internal.Sha256;
import dev.converge.pekko.feed.FeedCursor;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * A position among the first states of a feed. States follow each other by replica, then by key.
 *
 * @param time the cut: a state contains exactly the events up to this time
 * @param count the number of events up to that time; see {@link MergedCursor}
 * @param replica the index of the partition within the feed
 * @param key the last key that was read, or its beginning; empty before the first
 * @param hash the hash of the complete key if {@code key} is only its beginning; otherwise empty
 */
public record StatesCursor(
    FeedScope scope, HybridTimestamp time, long count, int replica, String key, String hash) {
  /** The format version, with a separator that the cursor of an event never contains. */
  public static final String PREFIX = "s1.";

  /** Keeps the text of a shortened cursor within 255 characters. */
  private static final int KEY_BYTES = 128;

  private static final int HASH_CHARS = 16;
  private static final int RADIX = 36;
  private static final int PARTS = 8;

  /**
   * Returns the position before the first state.
   *
   * @param end a result of {@link MergedRows#end}
   * @return null if that is no cut after which a missing event would be noticed
   */
  public static @Nullable StatesCursor before(FeedScope scope, FeedCursor end) {
    MergedCursor cut = MergedCursor.of(end);
    return end.last() == null || !cut.isCounted()
        ? null
        : new StatesCursor(scope, cut.last().time(), cut.count(), 0, "", "");
  }

  /** Returns the cursor of the events that follow the states. */
  public FeedCursor events() {
    return new MergedCursor(MergedCursor.endOf(time), HybridTimestamp.ZERO, count).encode(scope);
  }

  /** Returns the position after a key of the same replica. */
  public StatesCursor after(String last) {
    return new StatesCursor(scope, time, count, replica, last, "");
  }

  /** Returns the position before the first key of the next replica. */
  public StatesCursor nextReplica() {
    return new StatesCursor(scope, time, count, replica + 1, "", "");
  }

  /**
   * Returns the same position with a text of bounded length. Resuming searches for the key, so it
   * must be one that every node has.
   */
  public StatesCursor shortened() {
    byte[] bytes = key.getBytes(UTF_8);
    if (bytes.length <= KEY_BYTES) {
      return this;
    }
    int end = KEY_BYTES;
    while ((bytes[end] & 0xC0) == 0x80) {
      end--; // not within a character
    }
    String beginning = new String(Arrays.copyOf(bytes, end), UTF_8);
    return new StatesCursor(scope, time, count, replica, beginning, hashOf(key));
  }

  /** Returns whether a key is the one that this shortened cursor stands for. */
  public boolean isShortFor(String candidate) {
    return hash.equals(hashOf(candidate));
  }

  private static String hashOf(String key) {
    return Sha256.hex(key.getBytes(UTF_8)).substring(0, HASH_CHARS);
  }

  /** Returns an opaque string that needs no escaping in a URL or header. */
  public String text() {
    return PREFIX
        + String.join(
            ".",
            Long.toString(scope.partitions(), RADIX),
            Long.toString(scope.partition() + 1, RADIX),
            Long.toString(time.packed(), RADIX),
            Long.toString(count, RADIX),
            Long.toString(replica, RADIX),
            hash,
            // The letter keeps a separator from being the last character.
            "k" + Base64.getUrlEncoder().withoutPadding().encodeToString(key.getBytes(UTF_8)));
  }

  /**
   * Parses the output of {@link #text}.
   *
   * @throws IllegalArgumentException if the string is not a valid cursor of this feed
   */
  public static StatesCursor parse(FeedScope scope, String text) {
    StatesCursor cursor;
    try {
      cursor = parse(text.split("\\.", -1));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("invalid feed cursor: " + e.getMessage(), e);
    }
    scope.require(cursor.events());
    return cursor;
  }

  private static StatesCursor parse(String[] parts) {
    if (parts.length != PARTS || !PREFIX.equals(parts[0] + ".") || !parts[7].startsWith("k")) {
      throw new IllegalArgumentException("unsupported format");
    }
    FeedScope scope = new FeedScope(number(parts[1], 1), number(parts[2], 0) - 1);
    long replica = number(parts[5], 0);
    if (replica >= (scope.partition() < 0 ? scope.partitions() : 1)) {
      throw new IllegalArgumentException("its partition does not exist");
    }
    return new StatesCursor(
        scope,
        HybridTimestamp.ofPacked(number(parts[3], 1)),
        number(parts[4], 0),
        (int) replica,
        new String(Base64.getUrlDecoder().decode(parts[7].substring(1)), UTF_8),
        parts[6]);
  }

  private static long number(String text, long least) {
    long number = Long.parseLong(text, RADIX);
    if (number < least || number == Long.MAX_VALUE) {
      throw new IllegalArgumentException("a number is out of range");
    }
    return number;
  }
}
