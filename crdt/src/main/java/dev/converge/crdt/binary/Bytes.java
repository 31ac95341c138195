package dev.converge.crdt.binary;

import dev.converge.crdt.internal.ByteArrays;
import dev.converge.crdt.internal.Hex;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An immutable byte array with {@code equals} by content. Use it instead of {@code byte[]} as a
 * CRDT element.
 *
 * <p>Thread-safe. Ordered lexicographically by unsigned bytes.
 */
public final class Bytes implements Comparable<Bytes> {
  private final byte[] bytes;

  private Bytes(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Returns a copy of these bytes. */
  public static Bytes of(byte... bytes) {
    return new Bytes(bytes.clone());
  }

  /** Wraps the array without copying; it must not be modified afterwards. */
  static Bytes wrap(byte[] bytes) {
    return new Bytes(bytes);
  }

  byte[] unsafe() {
    return bytes;
  }

  /** Returns a copy of the bytes. */
  public byte[] toArray() {
    return bytes.clone();
  }

  /** Returns the number of bytes. */
  public int size() {
    return bytes.length;
  }

  @Override
  public int compareTo(Bytes other) {
    return ByteArrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(@Nullable Object o) {
    return o instanceof Bytes other && Arrays.equals(bytes, other.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  /** Formats as hexadecimal. */
  @Override
  public String toString() {
    return Hex.format(bytes);
  }
}
