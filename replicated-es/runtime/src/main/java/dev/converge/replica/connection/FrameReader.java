package dev.converge.replica.connection;

import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.connection.Frame.Kind;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Finds the frames in bytes that come in pieces of any length. Not thread-safe. */
final class FrameReader {
  private static final Kind[] KINDS = Kind.values();

  private final byte[] header = new byte[Frame.HEADER];
  private int read;
  private byte @Nullable [] payload;

  /**
   * Returns the next frame.
   *
   * @param in of which as much is read as belongs to the frame
   * @param maxPayload of longer ones nothing is kept
   * @return null if the rest of it is not there yet
   * @throws WireException if these are no frames
   */
  @Nullable Frame next(ByteBuffer in, int maxPayload) {
    if (payload == null) {
      read += take(in, header, read);
      if (read < header.length) {
        return null;
      }
      int length = ((header[2] & 0xff) << 8) | (header[3] & 0xff);
      if (header[0] < 0 || header[0] >= KINDS.length || length > maxPayload) {
        throw new WireException(
            "invalid frame of kind " + header[0] + " with " + length + " bytes", null);
      }
      payload = new byte[length];
      read = 0;
    }
    byte[] present = payload;
    read += take(in, present, read);
    if (read < present.length) {
      return null;
    }
    payload = null;
    read = 0;
    return new Frame(KINDS[header[0]], header[1] & 0xff, present);
  }

  private static int take(ByteBuffer in, byte[] to, int at) {
    int length = Math.min(in.remaining(), to.length - at);
    in.get(to, at, length);
    return length;
  }
}
