package dev.converge.crdt.binary;

import java.math.BigInteger;
import java.util.Arrays;

/**
 * A growable buffer that writes the primitives of the binary format in their canonical encoding.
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
   * @param capacity the initial capacity in bytes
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

  /** Returns a copy of the bytes written. */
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
      // The margin keeps a few fields after a large array from doubling the buffer.
      long wanted = Math.max(needed + 256L, 2L * buffer.length);
      buffer =
          Arrays.copyOf(buffer, Math.max(needed, (int) Math.min(Integer.MAX_VALUE - 8L, wanted)));
    }
  }

  /** Writes the low eight bits as one byte. */
  public BinaryWriter writeByte(int value) {
    ensure(1);
    buffer[size++] = (byte) value;
    return this;
  }

  /** Writes one byte, 1 or 0. */
  public BinaryWriter writeBoolean(boolean value) {
    return writeByte(value ? 1 : 0);
  }

  /** Writes an unsigned varint of 1 to 10 bytes: 7 bits per byte, least significant first. */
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

  /**
   * Writes a signed integer as a zigzag varint, which maps 0, -1, 1, -2 to 0, 1, 2, 3, and so on.
   */
  public BinaryWriter writeZigZag(long value) {
    return writeVarint((value << 1) ^ (value >> 63));
  }

  /** Writes the low 16 bits in big-endian order. */
  public BinaryWriter writeFixed16(int value) {
    return writeByte(value >>> 8).writeByte(value);
  }

  /** Writes a 32-bit big-endian integer. */
  public BinaryWriter writeFixed32(int value) {
    return writeFixed16(value >>> 16).writeFixed16(value);
  }

  /** Writes a byte array with a four-byte length prefix. */
  public BinaryWriter writeBytes32(byte[] bytes) {
    return writeFixed32(bytes.length).writeRaw(bytes, 0, bytes.length);
  }

  /** Writes a 64-bit big-endian integer. */
  public BinaryWriter writeLong(long value) {
    ensure(8);
    for (int shift = 56; shift >= 0; shift -= 8) {
      buffer[size++] = (byte) (value >>> shift);
    }
    return this;
  }

  /** Writes a 64-bit floating-point number. Every NaN is written as the canonical NaN. */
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

  /** Writes a byte array with a varint length prefix. */
  public BinaryWriter writeBytes(byte[] bytes) {
    writeVarint(bytes.length);
    return writeRaw(bytes, 0, bytes.length);
  }

  /**
   * Writes an arbitrary-precision integer as its length and its shortest big-endian two's
   * complement.
   */
  public BinaryWriter writeBigInteger(BigInteger value) {
    return writeBytes(value.toByteArray());
  }

  /**
   * Writes a string as UTF-8, prefixed with its length in bytes. An unpaired surrogate, which UTF-8
   * cannot represent, is written in three bytes like any other character of its range, so that
   * every string round-trips.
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
   * Writes a string like {@link java.io.DataOutput#writeUTF}, for compatibility with released
   * formats. New formats use {@link #writeString}.
   *
   * @throws IllegalArgumentException if the encoded string exceeds 65,535 bytes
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
      throw new IllegalArgumentException(
          "a string of " + length + " bytes exceeds the limit of 65,535");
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
   * Writes numbers with run-length encoding, as pairs of a zigzag value and a run length. Runs are
   * maximal, and {@code count} itself is not written.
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
   * Writes the differences between consecutive numbers with {@link #writeRuns}, so that 1, 2, 3,
   * ... is one run. The first difference is relative to 0.
   */
  public BinaryWriter writeSteps(long[] numbers, int count) {
    long[] steps = new long[count];
    for (int i = 0; i < count; i++) {
      steps[i] = numbers[i] - (i == 0 ? 0 : numbers[i - 1]);
    }
    return writeRuns(steps, count);
  }
}
