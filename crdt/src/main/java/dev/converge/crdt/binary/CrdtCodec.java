package dev.converge.crdt.binary;

import java.util.Objects;

/**
 * A binary codec for one CRDT type.
 *
 * <p>Use {@link #encode} and {@link #decode} for standalone data, such as a file or a message.
 * Their encoding starts with a header that identifies the format, its version and the type, and is
 * compressed if that reduces its size. Use {@link #write} and {@link #read} to embed the bare value
 * in your own framing. Equal values have identical encodings; with compression, this requires the
 * same zlib version. Implementations are immutable and thread-safe.
 *
 * @param <T> the CRDT type
 */
public abstract class CrdtCodec<T> {
  /** Allows subclasses, including codecs for types defined elsewhere. */
  protected CrdtCodec() {}

  /** Returns the type's name in the format, such as {@code orset<string>}; it never changes. */
  public abstract String name();

  /** Writes the value without a header. The output depends only on the value. */
  public abstract void write(BinaryWriter out, T value);

  /**
   * Reads a value written by {@link #write}.
   *
   * @throws DecodingException if the input is not a valid encoding
   */
  public abstract T read(BinaryReader in);

  /** Encodes {@code value}, with compression if it is large and shrinks. O(n log n). */
  public final byte[] encode(T value) {
    return encode(value, Compression.FAST);
  }

  /** Encodes {@code value}. O(n log n). */
  public final byte[] encode(T value, Compression compression) {
    BinaryWriter body = new BinaryWriter(256);
    write(body, value);
    return Envelope.wrap(name(), body, compression);
  }

  /** Calls {@link #decode(byte[], DecodingLimits)} with the default limits. */
  public final T decode(byte[] bytes) {
    return decode(bytes, DecodingLimits.DEFAULT);
  }

  /**
   * Decodes the output of {@link #encode}. O(n).
   *
   * @throws DecodingException if the input is malformed, has another type or a newer format
   *     version, or exceeds the limits
   */
  public final T decode(byte[] bytes, DecodingLimits limits) {
    Objects.requireNonNull(bytes, "bytes");
    try {
      BinaryReader in = Envelope.unwrap(name(), bytes, limits);
      T value = read(in);
      in.expectEnd();
      return value;
    } catch (DecodingException e) {
      throw e;
    } catch (RuntimeException e) {
      // The value refuses its parts, or a codec of the caller's own stumbles.
      throw new DecodingException("not a value of type " + name() + ": " + e.getMessage(), e);
    }
  }

  @Override
  public final String toString() {
    return name();
  }
}
