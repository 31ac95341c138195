package dev.converge.node.cli.transfer.format;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;

/**
 * A temporary file that is written and then read. On Unix it has no name while it is open, so a
 * killed command leaves no data behind.
 */
public final class Scratch implements Closeable {
  private final FileChannel channel;

  public Scratch() throws IOException {
    this.channel =
        FileChannel.open(
            Files.createTempFile("converge-", ".tmp"),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
  }

  /** Returns an unbuffered stream that appends. Closing it deletes the file. */
  public OutputStream output() {
    return Channels.newOutputStream(channel);
  }

  /** Returns an unbuffered stream from the start. Closing it deletes the file. */
  public InputStream input() throws IOException {
    return Channels.newInputStream(channel.position(0));
  }

  byte[] read(long position, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    while (bytes.hasRemaining()) {
      if (channel.read(bytes, position + bytes.position()) < 0) {
        throw new EOFException("a temporary file is incomplete");
      }
    }
    return bytes.array();
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
