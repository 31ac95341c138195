package dev.converge.replica.connection;

import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.peer.Traffic;
import java.util.Arrays;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/**
 * The Deflate stream (RFC 1951) of a connection's {@link Traffic#STATUS} messages. Each differs
 * from an earlier one in a few numbers, so it shrinks only with those as its dictionary. Every
 * result must therefore be delivered, in order. Native memory is allocated on first use, and held
 * until {@link #close}. Not thread-safe.
 */
final class StatusCompression {
  /** The longest message that is compressed. Part of the wire format. */
  static final int MAX_BYTES = 16 << 10;

  /** More than Deflate adds to a message that it cannot shorten. */
  private static final int MARGIN = 64;

  private @Nullable Deflater deflater;
  private @Nullable Inflater inflater;
  private byte @Nullable [] inflated;
  private boolean isClosed;

  /** Returns the next part of the stream; null if the message must be sent as it is. */
  byte @Nullable [] compress(byte[] message) {
    if (isClosed || message.length > MAX_BYTES) {
      return null;
    }
    deflater = deflater == null ? new Deflater(Deflater.DEFAULT_COMPRESSION, true) : deflater;
    deflater.setInput(message);
    byte[] out = new byte[message.length + MARGIN];
    return Arrays.copyOf(out, deflater.deflate(out, 0, out.length, Deflater.SYNC_FLUSH));
  }

  /**
   * Returns the message in the next part of the peer's stream.
   *
   * @throws WireException if the part is invalid
   */
  byte[] decompress(byte[] part) {
    if (isClosed) {
      throw new WireException("the connection was closed", null);
    }
    inflater = inflater == null ? new Inflater(true) : inflater;
    inflater.setInput(part);
    inflated = inflated == null ? new byte[MAX_BYTES + 1] : inflated;
    try {
      int length = inflater.inflate(inflated);
      if (length > MAX_BYTES || inflater.finished()) {
        throw new WireException(
            "a compressed message exceeds " + MAX_BYTES + " bytes, or ends its stream", null);
      }
      return Arrays.copyOf(inflated, length);
    } catch (DataFormatException e) {
      throw new WireException("invalid compressed message: " + e.getMessage(), e);
    }
  }

  void close() {
    isClosed = true;
    if (deflater != null) {
      deflater.close();
    }
    if (inflater != null) {
      inflater.close();
    }
  }
}
