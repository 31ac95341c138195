package dev.converge.edge.protocol.internal;

import dev.converge.edge.protocol.Frame;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** Compression of whole messages with gzip, which HTTP, the JDK and browsers all have. */
public final class Compression {
  /** The size in bytes from which a message is compressed. */
  public static final int THRESHOLD = 256;

  private static final int BUFFER = 4_096;

  private Compression() {}

  /**
   * Compresses a message that reaches the threshold and shrinks by a tenth; returns others as they
   * are.
   */
  public static byte[] pack(byte[] message) {
    if (message.length < THRESHOLD) {
      return message;
    }
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(packed, BUFFER)) {
      out.write(message);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return packed.size() * 10L <= message.length * 9L ? packed.toByteArray() : message;
  }

  /** Tells a compressed message by the magic number of gzip, with which no JSON begins. */
  public static boolean isPacked(byte[] message) {
    return message.length > 1 && message[0] == 0x1f && message[1] == (byte) 0x8b;
  }

  /**
   * Returns the JSON of a message, compressed or not.
   *
   * @throws FrameProblem if it is damaged, or grows beyond {@code limit} bytes
   */
  public static byte[] unpack(byte[] message, int limit) {
    if (!isPacked(message)) {
      return message;
    }
    ByteArrayOutputStream plain = new ByteArrayOutputStream();
    try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(message), BUFFER)) {
      byte[] buffer = new byte[BUFFER];
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        if (read > limit - plain.size()) {
          throw new FrameProblem(
              Frame.Problem.TOO_LARGE,
              "the decompressed message exceeds the limit of " + limit + " bytes",
              null);
        }
        plain.write(buffer, 0, read);
      }
    } catch (IOException e) {
      throw FrameProblem.bad("the message is not valid gzip: " + e.getMessage(), null);
    }
    return plain.toByteArray();
  }
}
