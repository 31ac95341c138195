package dev.converge.crdt.binary;

import dev.converge.crdt.platform.ByteArrays;
import dev.converge.crdt.platform.Hex;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Bytes as a value, with {@code equals} by content: what a {@code byte[]} lacks to be an element.
 *
 * <p>Immutable and thread-safe. Ordered as unsigned bytes.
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
