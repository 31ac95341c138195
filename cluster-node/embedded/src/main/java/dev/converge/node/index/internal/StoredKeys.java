package dev.converge.node.index.internal;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;

/**
 * The keys as the index file stores them. Each starts with the number of its index, and an entity's
 * row lists all of its keys, so that its entries can be found when they change.
 */
final class StoredKeys {
  private StoredKeys() {}

  static byte[] of(int index, byte[] key) {
    ByteBuffer stored = ByteBuffer.allocate(Integer.BYTES + key.length);
    stored.putInt(index).put(key);
    return stored.array();
  }

  static int indexOf(byte[] stored) {
    return ByteBuffer.wrap(stored).getInt();
  }

  static byte[] withoutIndex(byte[] stored) {
    return Arrays.copyOfRange(stored, Integer.BYTES, stored.length);
  }

  static Set<byte[]> newSet() {
    return new TreeSet<>(IndexKeys.ORDER);
  }

  /** Encodes each key as its length and its bytes. */
  static byte[] list(Collection<byte[]> keys) {
    int size = 0;
    for (byte[] key : keys) {
      size += Short.BYTES + key.length;
    }
    ByteBuffer list = ByteBuffer.allocate(size);
    for (byte[] key : keys) {
      list.putShort((short) key.length).put(key);
    }
    return list.array();
  }

  /** Decodes a {@link #list} into a new set. */
  static Set<byte[]> parse(byte[] list) {
    Set<byte[]> keys = newSet();
    ByteBuffer bytes = ByteBuffer.wrap(list);
    while (bytes.hasRemaining()) {
      byte[] key = new byte[bytes.getShort()];
      bytes.get(key);
      keys.add(key);
    }
    return keys;
  }
}
