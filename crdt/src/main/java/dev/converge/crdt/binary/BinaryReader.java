package dev.converge.crdt.binary;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.util.Arrays;

/**
 * Reads the output of a {@link BinaryWriter} from untrusted input.
 *
 * <p>If the input is truncated, is not canonically encoded or exceeds a limit, every method throws
 * a {@link DecodingException} and no other exception. Counts are checked against the remaining
 * input before memory is allocated. Not thread-safe.
 */
public final class BinaryReader {
  private final byte[] bytes;
  private final int end;
  private final DecodingLimits limits;
  private int position;
  private int depth;

  /** Creates a reader for {@code bytes}, which must not be modified while the reader is in use. */
  public BinaryReader(byte[] bytes, DecodingLimits limits) {
    this(bytes, 0, bytes.length, limits);
  }

  /**
   * Creates a reader for a range of {@code bytes}, which must not be modified while the reader is
   * in use.
   *
   * @param from the start offset, inclusive
   * @param to the end offset, exclusive
   * @throws DecodingException if the range is longer than the limits allow
   * @throws IndexOutOfBoundsException if the range is not within the array
   */
  public BinaryReader(byte[] bytes, int from, int to, DecodingLimits limits) {
    if (from < 0 || to < from || to > bytes.length) {
      throw new IndexOutOfBoundsException(
          "the byte range " + from + " to " + to + " is out of bounds");
    }
    this.bytes = bytes;
    this.position = from;
    this.end = to;
    this.limits = limits;
    if (to - from > limits.maxBytes()) {
      throw malformed(
          "input of " + (to - from) + " bytes exceeds the limit of " + limits.maxBytes());
    }
  }

  public DecodingLimits limits() {
    return limits;
  }

  /** Returns the offset of the next byte from the start of the array. */
  public int position() {
    return position;
  }

  /** Returns the number of bytes left. */
  public int remaining() {
    return end - position;
  }

  /** Creates an exception for malformed input at the current position. */
  public DecodingException malformed(String what) {
    return new DecodingException(what, position);
  }

  /** Checks that all input has been consumed. */
  public void expectEnd() {
    if (position != end) {
      throw malformed(remaining() + " unexpected trailing bytes");
    }
  }

  /** Enters a nesting level and checks the depth limit. Must be paired with {@link #leave}. */
  public void enter() {
    if (++depth > limits.maxDepth()) {
      throw malformed("nesting exceeds the limit of " + limits.maxDepth() + " levels");
    }
  }

  /** Leaves a nesting level. */
  public void leave() {
    depth--;
  }

  void require(int count) {
    if (count > end - position) {
      throw malformed("truncated input: " + count + " bytes needed, " + remaining() + " left");
    }
  }

  /** Reads one byte, 0 to 255. */
  public int readByte() {
    require(1);
    return bytes[position++] & 0xFF;
  }

  /** Reads a boolean, encoded as one byte with the value 1 or 0. */
  public boolean readBoolean() {
    int value = readByte();
    if (value > 1) {
      throw malformed("a boolean must be 0 or 1, but was " + value);
    }
    return value == 1;
  }

  /**
   * Reads an unsigned 64-bit varint. Values of 2<sup>63</sup> and above are returned as negative.
   */
  public long readVarint() {
    // Nearly all are below 128.
    if (position < end && bytes[position] >= 0) {
      return bytes[position++];
    }
    return readLongVarint();
  }

  private long readLongVarint() {
    long value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      int next = readByte();
      value |= (long) (next & 0x7F) << shift;
      if (next < 0x80) {
        if ((next == 0 && shift > 0) || (shift == 63 && next > 1)) {
          throw malformed("varint is encoded in too many bytes");
        }
        return value;
      }
    }
    throw malformed("varint exceeds 64 bits");
  }

  /** Reads a varint from 0 to 2<sup>63</sup>−1. */
  public long readNatural() {
    long value = readVarint();
    if (value < 0) {
      throw malformed("number exceeds 2^63-1");
    }
    return value;
  }

  /** Reads a varint from 0 to {@code max}. */
  public int readInt(int max) {
    long value = readVarint();
    if (value < 0 || value > max) {
      throw malformed(
          "the number " + Long.toUnsignedString(value) + " exceeds the maximum of " + max);
    }
    return (int) value;
  }

  /**
   * Reads an item count and checks it against the limits and the remaining input.
   *
   * @param bytesEach the minimum encoded size of an item, at least 1
   */
  public int readCount(int bytesEach) {
    return checkCount(readVarint(), bytesEach);
  }

  /** Applies the checks of {@link #readCount} to a count obtained in another way. */
  public int checkCount(long count, int bytesEach) {
    if (count < 0 || count > limits.maxElements()) {
      throw malformed(
          Long.toUnsignedString(count) + " elements exceed the limit of " + limits.maxElements());
    }
    if (count * bytesEach > remaining()) {
      throw malformed(
          "truncated input: " + count + " elements do not fit in " + remaining() + " bytes");
    }
    return (int) count;
  }

  /** Reads a zigzag-encoded signed integer. */
  public long readZigZag() {
    long value = readVarint();
    return (value >>> 1) ^ -(value & 1);
  }

  /** Reads an unsigned 16-bit big-endian integer. */
  public int readFixed16() {
    return readByte() << 8 | readByte();
  }

  /** Reads a 32-bit big-endian integer. */
  public int readFixed32() {
    return readFixed16() << 16 | readFixed16();
  }

  /** Reads a byte array written by {@link BinaryWriter#writeBytes32}. */
  public byte[] readBytes32() {
    return readRaw(checkLength(Integer.toUnsignedLong(readFixed32())));
  }

  /** Reads a 64-bit big-endian integer. */
  public long readLong() {
    require(8);
    long value = 0;
    for (int i = 0; i < 8; i++) {
      value = value << 8 | (bytes[position++] & 0xFF);
    }
    return value;
  }

  /** Reads a 64-bit floating-point number; NaN has only one valid encoding. */
  public double readDouble() {
    long bits = readLong();
    double value = Double.longBitsToDouble(bits);
    if (Double.doubleToLongBits(value) != bits) {
      throw malformed("non-canonical NaN encoding");
    }
    return value;
  }

  /** Reads {@code length} bytes into a new array. */
  public byte[] readRaw(int length) {
    require(length);
    byte[] raw = Arrays.copyOfRange(bytes, position, position + length);
    position += length;
    return raw;
  }

  /** Reads {@code length} bytes into {@code target} at offset {@code at}. */
  void readInto(byte[] target, int at, int length) {
    require(length);
    System.arraycopy(bytes, position, target, at, length);
    position += length;
  }

  /**
   * Reads like {@link #readInto}, for few bytes; returns a negative number unless all are ASCII.
   */
  int readShort(byte[] target, int at, int length) {
    require(length);
    int all = 0;
    for (int i = 0; i < length; i++) {
      byte next = bytes[position + i];
      target[at + i] = next;
      all |= next;
    }
    position += length;
    return all;
  }

  /** Skips {@code length} bytes and returns a reader for them, at the same nesting depth. */
  public BinaryReader slice(int length) {
    require(length);
    BinaryReader slice = new BinaryReader(bytes, position, position + length, limits);
    slice.depth = depth;
    position += length;
    return slice;
  }

  /**
   * Reads the length of a string or byte array, and checks it against the limit and the remaining
   * bytes.
   */
  private int readLength() {
    return checkLength(readVarint());
  }

  private int checkLength(long length) {
    if (length < 0 || length > limits.maxStringBytes()) {
      throw malformed(
          "a string of "
              + Long.toUnsignedString(length)
              + " bytes exceeds the limit of "
              + limits.maxStringBytes());
    }
    require((int) length);
    return (int) length;
  }

  /** Reads a length-prefixed byte array into a copy. */
  public byte[] readBytes() {
    return readRaw(readLength());
  }

  /** Reads an arbitrary-precision integer. */
  public BigInteger readBigInteger() {
    byte[] magnitude = readBytes();
    if (magnitude.length == 0) {
      throw malformed("integer has a length of 0 bytes");
    }
    BigInteger value = new BigInteger(magnitude);
    if (value.bitLength() / 8 + 1 != magnitude.length) {
      throw malformed("integer is encoded in too many bytes");
    }
    return value;
  }

  /** Reads a length-prefixed string. */
  public String readString() {
    return readUtf8(readLength());
  }

  /** Reads a string written by {@link BinaryWriter#writeModifiedUtf8}. */
  public String readModifiedUtf8() {
    int start = position;
    int length = checkLength(readFixed16());
    position += length;
    try {
      return new DataInputStream(new ByteArrayInputStream(bytes, start, position - start))
          .readUTF();
    } catch (IOException e) {
      throw new DecodingException("invalid modified UTF-8 in the string at byte " + start, e);
    }
  }

  /** Reads a string of {@code length} bytes. */
  String readUtf8(int length) {
    require(length);
    int from = position;
    position += length;
    return Utf8.string(bytes, from, position, this);
  }

  /**
   * Reads numbers written by {@link BinaryWriter#writeRuns}.
   *
   * @param count the number of values. The caller must limit it, because a few bytes can encode a
   *     very long run
   */
  public long[] readRuns(int count) {
    return Runs.read(this, count).spread(count);
  }

  /**
   * Reads numbers written by {@link BinaryWriter#writeSteps}. The caller must limit {@code count}.
   */
  public long[] readSteps(int count) {
    long[] numbers = readRuns(count);
    for (int i = 1; i < count; i++) {
      numbers[i] += numbers[i - 1];
    }
    return numbers;
  }
}
