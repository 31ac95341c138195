package dev.converge.replica.journal.index;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A set of keys that may claim to contain a key that was never added: a scalable Bloom filter
 * (Almeida et al., 2007) with one word for all bits of a key. It takes 2 to 8 bytes a key and is
 * wrong for about 2 % of other keys. At its size limit it stops growing and is wrong more often.
 * Thread-safe.
 */
final class KeyFilter {
  private static final int FIRST_WORDS = 1 << 10;
  private static final int KEYS_PER_WORD = 4;
  private static final int BITS_PER_KEY = 6;

  private volatile AtomicLongArray[] layers = {new AtomicLongArray(FIRST_WORDS)};
  private long maxBytes;
  private long keysInLastLayer;

  KeyFilter(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Sets the size beyond which the filter does not grow. */
  synchronized void limit(long bytes) {
    maxBytes = bytes;
  }

  boolean mayContain(String key) {
    return mayContain(hash(key));
  }

  private boolean mayContain(long hash) {
    long bits = bits(hash);
    for (AtomicLongArray layer : layers) {
      if ((layer.get(word(hash, layer)) & bits) == bits) {
        return true;
      }
    }
    return false;
  }

  void add(String key) {
    long hash = hash(key);
    if (!mayContain(hash)) {
      insert(hash);
    }
  }

  private synchronized void insert(long hash) {
    AtomicLongArray last = layers[layers.length - 1];
    if (++keysInLastLayer > (long) last.length() * KEYS_PER_WORD) {
      long words = Math.min(Math.min(4L * last.length(), 1 << 28), (maxBytes - bytes()) / 8);
      if (words >= last.length()) {
        last = new AtomicLongArray((int) words);
        AtomicLongArray[] more = Arrays.copyOf(layers, layers.length + 1);
        more[layers.length] = last;
        layers = more;
        keysInLastLayer = 1;
      }
    }
    int word = word(hash, last);
    last.set(word, last.get(word) | bits(hash));
  }

  /** Returns the heap that the filter takes. */
  long bytes() {
    long words = 0;
    for (AtomicLongArray layer : layers) {
      words += layer.length();
    }
    return words * 8;
  }

  private static int word(long hash, AtomicLongArray layer) {
    return (int) (((hash >>> 36) * layer.length()) >>> 28);
  }

  private static long bits(long hash) {
    long bits = 0;
    for (int i = 0; i < BITS_PER_KEY; i++) {
      bits |= 1L << ((hash >>> (6 * i)) & 63);
    }
    return bits;
  }

  /** FNV-1a with the finalizer of SplitMix64; {@link String#hashCode} has too few bits. */
  private static long hash(String key) {
    long hash = 0xCBF29CE484222325L;
    for (int i = 0; i < key.length(); i++) {
      hash = (hash ^ key.charAt(i)) * 0x100000001B3L;
    }
    hash = (hash ^ (hash >>> 30)) * 0xBF58476D1CE4E5B9L;
    hash = (hash ^ (hash >>> 27)) * 0x94D049BB133111EBL;
    return hash ^ (hash >>> 31);
  }
}
