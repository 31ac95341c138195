package dev.converge.engine.event;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.internal.Hex;
import dev.converge.crdt.internal.Sha256;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/**
 * A SHA-256 hash of an event's metadata and payload. Two events with the same dot and different
 * hashes contradict each other; they are reported and never merged.
 *
 * <p>The hash input has the following layout, with all numbers in big-endian order. Version 1 is
 * used for events without {@linkplain EventFields fields}.
 *
 * <pre>
 * event    = version:u8 (1)  dot  time:i64  context  schemaVersion:i32  origin  length:i32  payload
 *          | version:u8 (2)  dot  time:i64  context  schemaVersion:i32  origin  fields
 *            length:i32  payload
 * dot      = replica  sequence:i64
 * replica  = text(name)  incarnation:i64
 * time     = millis &lt;&lt; 16 | counter
 * context  = n:i32  n × (replica  sequence:i64)   the vector, by replica name and incarnation
 *            m:i32  m × dot                       the cloud, in the order of dots
 * origin   = 0:u8 | 1:u8 text(value)
 * fields   = n:i32  n × (number:i32  length:i32  value)   by number
 * text     = length:u16 in bytes, then UTF-8
 * </pre>
 *
 * <p>Causal contexts are normalized, so equal contexts produce the same input. Immutable and
 * thread-safe.
 */
public final class ContentHash {
  /** The length of a hash, in bytes. */
  public static final int LENGTH = 32;

  private final byte[] bytes;

  private ContentHash(byte[] bytes) {
    this.bytes = bytes;
  }

  /**
   * Returns the hash of an event without fields. Costs O(replicas + cloud + payload).
   *
   * @param payload the serialized payload
   */
  public static ContentHash of(
      Dot dot,
      HybridTimestamp time,
      CausalContext context,
      int schemaVersion,
      @Nullable OriginId originId,
      byte[] payload) {
    return of(dot, time, context, schemaVersion, originId, EventFields.NONE, payload);
  }

  /**
   * Returns the hash of an event with these parts. Costs O(replicas + cloud + fields + payload).
   *
   * @param payload the serialized payload
   */
  public static ContentHash of(
      Dot dot,
      HybridTimestamp time,
      CausalContext context,
      int schemaVersion,
      @Nullable OriginId originId,
      EventFields fields,
      byte[] payload) {
    CanonicalForm form = new CanonicalForm();
    form.u8(fields.isEmpty() ? 1 : 2)
        .dot(dot)
        .i64(time.packed())
        .context(context)
        .i32(schemaVersion);
    if (originId == null) {
      form.u8(0);
    } else {
      form.u8(1).text(originId.value());
    }
    if (!fields.isEmpty()) {
      form.i32(fields.values().size());
      fields.values().forEach((number, value) -> form.i32(number).i32(value.length).bytes(value));
    }
    form.i32(payload.length);
    return new ContentHash(Sha256.of(form.toByteArray(), payload));
  }

  /**
   * Wraps a previously computed hash.
   *
   * @throws IllegalArgumentException if it is not 32 bytes long
   */
  public static ContentHash ofBytes(byte[] bytes) {
    if (bytes.length != LENGTH) {
      throw new IllegalArgumentException(
          "a content hash must have " + LENGTH + " bytes, but had " + bytes.length);
    }
    return new ContentHash(bytes.clone());
  }

  /**
   * Parses the format of {@link #hex}.
   *
   * @throws IllegalArgumentException if the string is not 64 hexadecimal digits
   */
  public static ContentHash parse(String hex) {
    return ofBytes(Hex.parse(hex));
  }

  /** Returns a copy of the 32 bytes. */
  public byte[] bytes() {
    return bytes.clone();
  }

  /** Returns 64 lower-case hexadecimal digits. */
  public String hex() {
    return Hex.format(bytes);
  }

  @Override
  public boolean equals(Object o) {
    return o instanceof ContentHash other && MessageDigest.isEqual(bytes, other.bytes);
  }

  @Override
  public int hashCode() {
    return bytes[0] << 24 | (bytes[1] & 0xFF) << 16 | (bytes[2] & 0xFF) << 8 | (bytes[3] & 0xFF);
  }

  /** Returns the first 12 digits, enough to tell hashes apart in a log. */
  @Override
  public String toString() {
    return hex().substring(0, 12);
  }
}
