package dev.converge.crdt.binary;

import java.math.BigInteger;
import java.util.Arrays;

/**
 * Bytes that grow: the primitives of the binary format, each with one spelling.
 *
 * <p>Not thread-safe. Every method costs O(bytes written).
 */
public final class BinaryWriter {
  private byte[] buffer;
  private int size;

  /** Creates an empty writer. */
  public BinaryWriter() {
    this(64);
  }

  /**
   * Creates an empty writer.
   *
   * @param capacity how many are expected; it grows beyond
   */
  public BinaryWriter(int capacity) {
    this.buffer = new byte[Math.max(16, capacity)];
  }

  /** Returns the number of bytes written. */
  public int size() {
    return size;
  }

  /** Forgets all but the first {@code length} bytes. */
  void truncate(int length) {
    size = length;
  }

  /** Returns a copy of what has been written. */
  public byte[] toByteArray() {
    return Arrays.copyOf(buffer, size);
  }

  /** Returns the backing array, of which the first {@link #size} bytes are valid. */
  byte[] buffer() {
    return buffer;
  }

  private void ensure(int more) {
    if (buffer.length - size < more) {
      int needed = Math.addExact(size, more);
      int doubled = (int) Math.min(Integer.MAX_VALUE - 8L, 2L * buffer.length);
      buffer = Arrays.copyOf(buffer, Math.max(needed, doubled));
    }
  }

  /** Writes one byte: the lowest eight bits. */
  public BinaryWriter writeByte(int value) {
    ensure(1);
    buffer[size++] = (byte) value;
    return this;
  }

  /** Writes one byte, 1 or 0. */
  public BinaryWriter writeBoolean(boolean value) {
    return writeByte(value ? 1 : 0);
  }

  /** Writes an unsigned integer, 7 bits a byte, lowest first: 1 to 10 bytes. */
  public BinaryWriter writeVarint(long value) {
    ensure(10);
    long rest = value;
    while ((rest & ~0x7FL) != 0) {
      buffer[size++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    buffer[size++] = (byte) rest;
    return this;
  }

  /** Writes a signed integer, small ones in few bytes: 0, -1, 1, -2 ... become 0, 1, 2, 3 ... */
  public BinaryWriter writeZigZag(long value) {
    return writeVarint((value << 1) ^ (value >> 63));
  }

  /** Writes the lowest 16 bits in two bytes, highest first. */
  public BinaryWriter writeFixed16(int value) {
    return writeByte(value >>> 8).writeByte(value);
  }

  /** Writes four bytes, highest first. */
  public BinaryWriter writeFixed32(int value) {
    return writeFixed16(value >>> 16).writeFixed16(value);
  }

  /** Writes the length in four bytes, then the bytes. */
  public BinaryWriter writeBytes32(byte[] bytes) {
    return writeFixed32(bytes.length).writeRaw(bytes, 0, bytes.length);
  }

  /** Writes eight bytes, highest first. */
  public BinaryWriter writeLong(long value) {
    ensure(8);
    for (int shift = 56; shift >= 0; shift -= 8) {
      buffer[size++] = (byte) (value >>> shift);
    }
    return this;
  }

  /** Writes eight bytes: the bits of the number, every NaN as the one canonical NaN. */
  public BinaryWriter writeDouble(double value) {
    return writeLong(Double.doubleToLongBits(value));
  }

  /** Writes bytes without a length prefix. */
  public BinaryWriter writeRaw(byte[] bytes, int from, int length) {
    ensure(length);
    System.arraycopy(bytes, from, buffer, size, length);
    size += length;
    return this;
  }

  /** Writes another writer's bytes without a length prefix. */
  public BinaryWriter writeRaw(BinaryWriter other) {
    return writeRaw(other.buffer, 0, other.size);
  }

  /** Writes the length, and the bytes. */
  public BinaryWriter writeBytes(byte[] bytes) {
    writeVarint(bytes.length);
    return writeRaw(bytes, 0, bytes.length);
  }

  /**
   * Writes a whole number of any size: length, and the shortest two's complement, highest byte
   * first.
   */
  public BinaryWriter writeBigInteger(BigInteger value) {
    return writeBytes(value.toByteArray());
  }

  /**
   * Writes the length in bytes, and UTF-8. An unpaired surrogate, which UTF-8 cannot represent, is
   * written in three bytes like any other character of its range, so that no text is lost.
   */
  public BinaryWriter writeString(String text) {
    int length = text.length();
    ensure(Math.addExact(length, 5));
    // Nearly all strings are ASCII, and short.
    int mark = size;
    writeVarint(length);
    if (writeAscii(text, 0, length)) {
      return this;
    }
    size = mark;
    writeVarint(Utf8.length(text, 0, length));
    return writeUtf8(text, 0, length);
  }

  /**
   * Writes a text as {@link java.io.DataOutput#writeUTF} does, for released formats that have it
   * so. New formats use {@link #writeString}.
   *
   * @throws IllegalArgumentException if the text takes more than 65,535 bytes
   */
  public BinaryWriter writeModifiedUtf8(String text) {
    int start = size;
    writeFixed16(0);
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) == 0) {
        writeByte(0xC0).writeByte(0x80);
      } else {
        writeUtf8(text, i, i + 1); // one by one, so that each half of a surrogate pair stands alone
      }
    }
    int length = size - start - 2;
    size = start;
    if (length > 0xFFFF) {
      throw new IllegalArgumentException("a text of " + length + " bytes; at most 65,535 fit");
    }
    writeFixed16(length);
    size += length;
    return this;
  }

  /** Writes the characters if all are ASCII; otherwise writes nothing and returns false. */
  private boolean writeAscii(String text, int from, int to) {
    ensure(to - from);
    byte[] target = buffer;
    int at = size;
    for (int i = from; i < to; i++) {
      char c = text.charAt(i);
      if (c >= 0x80) {
        return false;
      }
      target[at++] = (byte) c;
    }
    size = at;
    return true;
  }

  /** Writes UTF-8 like {@link #writeString}, without the length prefix. */
  BinaryWriter writeUtf8(String text, int from, int to) {
    if (!writeAscii(text, from, to)) {
      ensure(Math.multiplyExact(3, to - from));
      size = Utf8.encode(text, from, to, buffer, size);
    }
    return this;
  }

  /**
   * Writes numbers as runs of equal ones: pairs (zig-zag number, length of the run) that cover them
   * all; their count is not written. A run is as long as it can be.
   */
  public BinaryWriter writeRuns(long[] numbers, int count) {
    int i = 0;
    while (i < count) {
      int run = i + 1;
      while (run < count && numbers[run] == numbers[i]) {
        run++;
      }
      writeZigZag(numbers[i]);
      writeVarint(run - i);
      i = run;
    }
    return this;
  }

  /**
   * Writes numbers as runs in which each differs from the one before by the same step: 1, 2, 3, ...
   * is one run. As {@link #writeRuns} of the steps; the first one's step is from 0.
   */
  public BinaryWriter writeSteps(long[] numbers, int count) {
    long[] steps = new long[count];
    for (int i = 0; i < count; i++) {
      steps[i] = numbers[i] - (i == 0 ? 0 : numbers[i - 1]);
    }
    return writeRuns(steps, count);
  }
}
