package dev.converge.crdt.internal;

import java.util.Arrays;

/** Comparisons of byte arrays: vectorized where the platform offers that, by a loop elsewhere. */
public final class ByteArrays {
  private static final boolean HAS_MISMATCH = hasMismatch();

  private ByteArrays() {}

  /** Compares lexicographically, as unsigned bytes. */
  public static int compareUnsigned(byte[] a, byte[] b) {
    return compareUnsigned(a, a.length, b, b.length);
  }

  /** Compares the first bytes of each array lexicographically, as unsigned bytes. */
  public static int compareUnsigned(byte[] a, int lengthA, byte[] b, int lengthB) {
    int shorter = Math.min(lengthA, lengthB);
    int same = commonPrefix(a, b, shorter);
    return same == shorter ? lengthA - lengthB : (a[same] & 0xFF) - (b[same] & 0xFF);
  }

  /** Counts the equal bytes at the start, up to {@code length}, which both arrays must have. */
  public static int commonPrefix(byte[] a, byte[] b, int length) {
    return HAS_MISMATCH ? vectorizedPrefix(a, b, length) : loopedPrefix(a, b, length);
  }

  static int loopedPrefix(byte[] a, byte[] b, int length) {
    int same = 0;
    while (same < length && a[same] == b[same]) {
      same++;
    }
    return same;
  }

  @BeyondApi26("called only where the method exists")
  private static int vectorizedPrefix(byte[] a, byte[] b, int length) {
    int differs = Arrays.mismatch(a, 0, length, b, 0, length);
    return differs < 0 ? length : differs;
  }

  private static boolean hasMismatch() {
    try {
      return vectorizedPrefix(new byte[0], new byte[0], 0) == 0;
    } catch (NoSuchMethodError onAndroid) {
      return false;
    }
  }
}
