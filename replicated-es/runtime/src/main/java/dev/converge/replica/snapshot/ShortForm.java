package dev.converge.replica.snapshot;

import dev.converge.entity.internal.types.WireException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/**
 * Snapshot format 5: the byte 5, a CRC-32C of the rest, and the deflated body of a small snapshot.
 * The snapshot of a purged entity stays for ever, and would consist mostly of a hash and of
 * repeated names.
 */
final class ShortForm {
  private static final byte VERSION = 5;
  private static final int HEADER = 1 + Integer.BYTES;
  private static final int LONGEST_BODY = 1024;

  /**
   * How the bodies of a purged cart and of a purged document end. It is part of the format, so it
   * must never change.
   */
  private static final byte[] DICTIONARY =
      ("{\"checkouts\":[],\"items\":{}}\u0080\u0080\u0080"
              + "X/{\"status\":\"DELETED\",\"deletions\":[],\"fields\":{}}\u0080\u0080\u0080")
          .getBytes(StandardCharsets.ISO_8859_1);

  private ShortForm() {}

  /** Returns a body in this format; null if it is too long, or would not become shorter. */
  static byte @Nullable [] pack(byte[] body) {
    if (body.length > LONGEST_BODY) {
      return null;
    }
    Deflater deflater = new Deflater(Deflater.BEST_COMPRESSION, true);
    try {
      deflater.setDictionary(DICTIONARY);
      deflater.setInput(body);
      deflater.finish();
      byte[] packed = new byte[HEADER + body.length];
      int length = HEADER + deflater.deflate(packed, HEADER, body.length);
      if (!deflater.finished()) {
        return null;
      }
      ByteBuffer.wrap(packed).put(VERSION).putInt(checksum(packed, length));
      return Arrays.copyOf(packed, length);
    } finally {
      deflater.end();
    }
  }

  /** Returns whether the bytes have this format, and are intact. */
  static boolean matches(byte[] bytes) {
    return bytes.length > HEADER
        && bytes[0] == VERSION
        && ByteBuffer.wrap(bytes).getInt(1) == checksum(bytes, bytes.length);
  }

  /** Returns the body of bytes that {@linkplain #matches match}. */
  static byte[] unpack(byte[] packed) {
    Inflater inflater = new Inflater(true);
    try {
      inflater.setDictionary(DICTIONARY);
      // Without zlib's header, the inflater may need one byte more than the data has.
      inflater.setInput(Arrays.copyOfRange(packed, HEADER, packed.length + 1));
      byte[] body = new byte[LONGEST_BODY + 1];
      int length = inflater.inflate(body);
      if (!inflater.finished()) {
        throw new WireException("invalid snapshot: its body is truncated or too long", null);
      }
      return Arrays.copyOf(body, length);
    } catch (DataFormatException e) {
      throw new WireException("invalid snapshot: " + e.getMessage(), e);
    } finally {
      inflater.end();
    }
  }

  private static int checksum(byte[] packed, int length) {
    CRC32C crc = new CRC32C();
    crc.update(packed, HEADER, length - HEADER);
    return (int) crc.getValue();
  }
}
