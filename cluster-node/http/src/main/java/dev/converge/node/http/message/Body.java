package dev.converge.node.http.message;

import java.util.function.Function;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** What follows the headers of a response. */
public sealed interface Body {
  /** The {@link #length} of a body that is sent in chunks. */
  long UNKNOWN = -1;

  Body EMPTY = new Strict(MediaTypes.NONE, new byte[0]);

  /** Returns the value of {@code Content-Type}. */
  String type();

  /** Returns the number of bytes, or {@link #UNKNOWN}. */
  long length();

  /** Returns the bytes as a stream. */
  Source<ByteString, ?> bytes();

  /** Returns a body whose length is known only at its end. */
  static Body chunked(String type, Source<ByteString, ?> bytes) {
    return new Streamed(type, UNKNOWN, bytes);
  }

  /** A body in memory. The array must not be changed. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Strict(String type, byte[] data) implements Body {
    @Override
    public long length() {
      return data.length;
    }

    @Override
    public Source<ByteString, ?> bytes() {
      return Source.single(ByteString.fromArrayUnsafe(data));
    }
  }

  /**
   * A body that is produced as fast as the client reads. The stream does not start for a HEAD
   * request.
   */
  record Streamed(String type, long length, Source<ByteString, ?> bytes) implements Body {}

  /**
   * The WebSocket that follows the status 101.
   *
   * @param opened is called on the connection's thread once the handshake is sent
   */
  record Upgrade(Function<WebSocket, WebSocket.Listener> opened) implements Body {
    @Override
    public String type() {
      return MediaTypes.NONE;
    }

    @Override
    public long length() {
      return 0;
    }

    @Override
    public Source<ByteString, ?> bytes() {
      return Source.empty();
    }
  }
}
