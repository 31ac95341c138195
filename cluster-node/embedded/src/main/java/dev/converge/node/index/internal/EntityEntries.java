package dev.converge.node.index.internal;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the index file holds of one entity.
 *
 * @param id the entity's id
 * @param keys its keys and markers in each index, in the order of {@link IndexedType#indexes}
 * @param state a copy of its JSON; null if that is large or no query needs it
 * @param isErased whether its former bytes must be removed from the file
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record EntityEntries(
    String id, List<List<byte[]>> keys, byte @Nullable [] state, boolean isErased) {
  /** Marks an entity that the index omits. */
  static final byte[] UNREADABLE = {0, 0};

  /** Marks an entity whose state can change when other code is deployed. */
  static final byte[] INCOMPLETE = {0, 1};

  static final KeyRange UNREADABLE_MARKERS = KeyRange.of(UNREADABLE, INCOMPLETE);
  static final KeyRange ALL_MARKERS = KeyRange.of(UNREADABLE, IndexKeys.REPEATS);

  private static final int OBJECT_BYTES = 64;

  /** Returns the estimated heap. */
  long bytes() {
    long bytes = OBJECT_BYTES + id.length() + (state == null ? 0L : state.length);
    for (List<byte[]> ofIndex : keys) {
      for (byte[] key : ofIndex) {
        bytes += OBJECT_BYTES + (long) key.length + id.length();
      }
    }
    return bytes;
  }
}
