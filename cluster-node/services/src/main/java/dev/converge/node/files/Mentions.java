package dev.converge.node.files;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.converge.pekko.EntityKey;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The files that new events may name. A reference can come and go between two readings of a state,
 * as when a node or a device catches up. Events are searched without decoding them, so this also
 * works for those that the deployed code cannot read. Thread-safe; nothing blocks.
 */
final class Mentions {
  static final int MAX_FILES = 50_000;

  private static final int HASH_DIGITS = 64;

  /** In a binary format, a few bytes next to a hash can look like digits. */
  private static final int LONGEST_RUN = HASH_DIGITS + 8;

  private final Set<FileKey> files = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean hasOverflowed = new AtomicBoolean();

  /** Notes all that looks like a hash in an encoded event. */
  void add(EntityKey entity, byte[] event) {
    int start = 0;
    for (int end = 0; end <= event.length; end++) {
      if (end == event.length || !isDigit(event[end])) {
        for (int at = start; end - start <= LONGEST_RUN && at + HASH_DIGITS <= end; at++) {
          note(new FileKey(entity, new String(event, at, HASH_DIGITS, US_ASCII)));
        }
        start = end + 1;
      }
    }
  }

  private static boolean isDigit(byte value) {
    return (value >= '0' && value <= '9') || (value >= 'a' && value <= 'f');
  }

  private void note(FileKey key) {
    if (files.size() < MAX_FILES) {
      files.add(key);
    } else {
      hasOverflowed.set(true);
    }
  }

  /** Returns the files that were noted since the last call. */
  List<FileKey> take() {
    List<FileKey> taken = List.copyOf(files);
    taken.forEach(files::remove);
    return taken;
  }

  /** Returns whether a file was left out since the last call. */
  boolean takeOverflow() {
    return hasOverflowed.getAndSet(false);
  }
}
