package dev.converge.crdt.binary;

import java.util.Objects;

/**
 * The binary form of one type.
 *
 * <p>{@link #encode} and {@link #decode} are for bytes that stand alone, in a file or a message:
 * they begin with a header that says the format, its version and the type, and are compressed if
 * that makes them smaller. {@link #write} and {@link #read} are the bare value, for whoever has a
 * frame of their own around it. Equal values have equal bytes (compressed ones as long as one
 * version of zlib made them). Implementations are immutable and thread-safe.
 *
 * @param <T> the type
 */
public abstract class CrdtCodec<T> {
  /** Allows subclasses, including codecs for types defined elsewhere. */
  protected CrdtCodec() {}

  /** Returns the type's name in the format, such as {@code orset<string>}; it never changes. */
  public abstract String name();

  /** Writes the bare value, in an order that depends on nothing but the value. */
  public abstract void write(BinaryWriter out, T value);

  /**
   * Reads what {@link #write} wrote, and nothing else.
   *
   * @throws DecodingException if the bytes are not that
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
   * Reads what {@link #encode} made. O(n).
   *
   * @throws DecodingException if the bytes are anything else: of another type, of a newer version,
   *     damaged, made to do harm, beyond the limits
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
