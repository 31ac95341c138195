package dev.converge.replica.journal.index;

import dev.converge.crdt.internal.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * A set of keys, each held as 127 bits of its SHA-256: about 40 bytes a key, whatever its length.
 * Thread-safe.
 */
final class KeyHashes {
  /** Spares most other keys the hash and the lock. */
  private final KeyFilter filter = new KeyFilter(Long.MAX_VALUE);

  /** Pairs of words, with linear probing. A first word is odd, or 0 in a free slot. */
  private long[] table = new long[32];

  private volatile int size;

  boolean contains(String key) {
    if (size == 0 || !filter.mayContain(key)) {
      return false;
    }
    ByteBuffer hash = hash(key);
    synchronized (this) {
      return table[slot(table, hash.getLong() | 1, hash.getLong())] != 0;
    }
  }

  synchronized void add(String key) {
    filter.add(key);
    if (size >= table.length / 8 * 3) {
      long[] larger = new long[table.length * 2];
      for (int i = 0; i < table.length; i += 2) {
        if (table[i] != 0) {
          put(larger, table[i], table[i + 1]);
        }
      }
      table = larger;
    }
    ByteBuffer hash = hash(key);
    if (put(table, hash.getLong() | 1, hash.getLong())) {
      size++;
    }
  }

  private static boolean put(long[] table, long first, long second) {
    int slot = slot(table, first, second);
    boolean isNew = table[slot] == 0;
    table[slot] = first;
    table[slot + 1] = second;
    return isNew;
  }

  private static int slot(long[] table, long first, long second) {
    int mask = table.length - 2;
    int slot = (int) second & mask;
    while (table[slot] != 0 && (table[slot] != first || table[slot + 1] != second)) {
      slot = (slot + 2) & mask;
    }
    return slot;
  }

  private static ByteBuffer hash(String key) {
    return ByteBuffer.wrap(Sha256.of(key.getBytes(StandardCharsets.UTF_8)));
  }
}
