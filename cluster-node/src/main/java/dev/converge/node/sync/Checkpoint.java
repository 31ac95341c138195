package dev.converge.node.sync;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.SessionToken;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * A device's progress in syncing the entities that it wants. It is kept by the device alone, and
 * every node can go on from it: it names places in the logs of replicas.
 *
 * @param token all that changed up to here was sent
 * @param page where a longer list of changes was interrupted; null between lists
 */
record Checkpoint(SessionToken token, @Nullable Page page) {
  /** Nothing was sent. */
  static final Checkpoint START = new Checkpoint(SessionToken.EMPTY, null);

  private static final String BETWEEN = ".";

  /**
   * A part of a list.
   *
   * @param upTo the token that holds after the last part
   * @param last the last entity that was sent, in the order of keys
   * @param question what had to be sent whatever the checkpoint says, see {@link #question}: the
   *     list goes on for the same question alone
   */
  record Page(SessionToken upTo, String last, String question) {}

  /** Returns a short text for keys that somebody lacks; empty for none. */
  static String question(SortedSet<String> prefixes) {
    return prefixes.isEmpty()
        ? ""
        : Integer.toUnsignedString(List.copyOf(prefixes).hashCode(), Character.MAX_RADIX);
  }

  /** Counts the rows of all logs that {@code to} covers and {@code from} does not. */
  static long rowsBetween(VersionVector from, VersionVector to) {
    long[] rows = {0};
    to.forEach((origin, lsn) -> rows[0] += Math.max(0, lsn - from.get(origin)));
    return rows[0];
  }

  /** Returns the text, for {@link #parse}. */
  String text() {
    if (page == null) {
      return token.text();
    }
    String last =
        Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString(page.last().getBytes(StandardCharsets.UTF_8));
    String text = String.join(BETWEEN, token.text(), page.upTo().text(), last);
    return page.question().isEmpty() ? text : text + BETWEEN + page.question();
  }

  /**
   * Reads what {@link #text} gave, here or at another node.
   *
   * @throws IllegalArgumentException if it is anything else
   */
  static Checkpoint parse(String text) {
    String[] parts = text.split("\\.", -1);
    SessionToken token = SessionToken.parse(parts[0]);
    if (parts.length == 1) {
      return new Checkpoint(token, null);
    }
    if (parts.length < 3 || parts.length > 4) {
      throw new IllegalArgumentException("not a checkpoint: it has " + parts.length + " parts");
    }
    return new Checkpoint(
        token,
        new Page(
            SessionToken.parse(parts[1]),
            new String(Base64.getUrlDecoder().decode(parts[2]), StandardCharsets.UTF_8),
            parts.length == 3 ? "" : parts[3]));
  }
}
