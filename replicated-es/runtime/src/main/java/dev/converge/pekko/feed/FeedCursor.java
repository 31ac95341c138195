package dev.converge.pekko.feed;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.replica.feed.rows.AcceptedHoles;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A reader's position in the feed. It is valid on every node of the cluster and across restarts.
 * Immutable.
 *
 * @param last the position of the last event that was read; null before the first
 * @param whole for each origin replica, the log sequence number (LSN) up to which its log was read
 *     completely, and from which reading resumes. Additional entries are opaque and must be
 *     preserved
 */
public record FeedCursor(@Nullable FeedPlace last, VersionVector whole) {
  /**
   * The position before the first event. Reading from it fails with a {@link FeedGoneException}
   * once compaction has removed any event.
   */
  public static final FeedCursor START = new FeedCursor(null, VersionVector.empty());

  /** The position before the oldest event that remains. Its reader skips the compacted ones. */
  public static final FeedCursor OLDEST =
      new FeedCursor(null, VersionVector.empty().with(ReplicaId.of("...old"), 1));

  private static final String FORM = "1";

  @InternalApi
  public boolean isBefore(FeedPlace place) {
    return last == null || last.compareTo(place) < 0;
  }

  /** Returns the highest LSN of each origin replica that the reader may have read. */
  public VersionVector rows() {
    VersionVector read = AcceptedHoles.removedFrom(whole);
    return last == null || last.lsn() == Long.MAX_VALUE
        ? read
        : read.merge(VersionVector.empty().with(last.origin(), last.lsn()));
  }

  /**
   * Returns an opaque string that needs no escaping in a URL or header. Its length is linear in the
   * number of origin replicas.
   */
  public String text() {
    if (last == null) {
      return equals(OLDEST) ? "oldest" : "start";
    }
    StringBuilder plain = new StringBuilder(FORM);
    plain.append(' ').append(last.time().packed());
    plain.append(' ').append(last.origin()).append(' ').append(last.lsn());
    whole.forEach((origin, lsn) -> plain.append(' ').append(origin).append(' ').append(lsn));
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(plain.toString().getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Parses the output of {@link #text}.
   *
   * @throws IllegalArgumentException if the string is not a valid cursor
   */
  public static FeedCursor parse(String text) {
    if (text.equals("start")) {
      return START;
    }
    if (text.equals("oldest")) {
      return OLDEST;
    }
    try {
      String[] parts =
          new String(Base64.getUrlDecoder().decode(text), StandardCharsets.UTF_8).split(" ", -1);
      if (parts.length < 4 || parts.length % 2 != 0 || !parts[0].equals(FORM)) {
        throw new IllegalArgumentException("unsupported format");
      }
      FeedPlace last =
          new FeedPlace(
              HybridTimestamp.ofPacked(Long.parseLong(parts[1])),
              ReplicaId.parse(parts[2]),
              number(parts[3]));
      Map<ReplicaId, Long> whole = new TreeMap<>();
      for (int i = 4; i < parts.length; i += 2) {
        whole.put(ReplicaId.parse(parts[i]), number(parts[i + 1]));
      }
      return new FeedCursor(last, VersionVector.of(whole));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("invalid feed cursor: " + e.getMessage(), e);
    }
  }

  private static long number(String text) {
    long number = Long.parseLong(text);
    if (number < 1) {
      throw new IllegalArgumentException("log sequence numbers start at 1");
    }
    return number;
  }
}
