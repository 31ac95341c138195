package dev.converge.edge.client.internal.shell;

import dev.converge.edge.client.shell.Transport;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.Compression;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.edge.protocol.internal.WriteItem;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The bytes of messages on one connection, compressed where that pays. Thread-safe. */
public final class Wire {
  /** Answers are as long as the states that a device wants. */
  public static final Limits ANSWERS = new Limits(10_000, 1 << 26, 1 << 26);

  private static final Logger LOG = LoggerFactory.getLogger(Wire.class);

  private final Transport.Listener listener;
  private volatile @Nullable String session;
  private volatile boolean compresses;
  private volatile boolean omitsSums;
  private volatile boolean allowsDeltas;

  /** Begins to compress at once, or when the gateway has said that it reads gzip. */
  public Wire(boolean compresses, Transport.Listener listener) {
    this.listener = listener;
    this.compresses = compresses;
  }

  @Nullable String session() {
    return session;
  }

  boolean allowsDeltas() {
    return allowsDeltas;
  }

  /** Returns the bytes to send. */
  public byte[] encode(List<Frame> message) {
    return encode(message, FrameCodec.write(message));
  }

  /** Returns the bytes to send for a message whose plain encoding is at hand. */
  byte[] encode(List<Frame> message, byte[] plain) {
    byte[] packed = compresses ? Compression.pack(lean(message, plain)) : plain;
    byte[] sent = Compression.isPacked(packed) ? packed : plain;
    logSent(plain, sent);
    return sent;
  }

  void logSent(byte[] plain, byte[] sent) {
    listener.transferred(sent.length, 0);
    LOG.trace("sync={} sent {} bytes as {}", session, plain.length, sent.length);
  }

  /** Leaves out checksums, which do not compress and would be a third of a batch. */
  private byte[] lean(List<Frame> message, byte[] plain) {
    if (!omitsSums || message.size() != 1 || !(message.get(0) instanceof Frame.Write write)) {
      return plain;
    }
    List<WriteItem> items = new ArrayList<>(write.items());
    items.replaceAll(WriteItem::withoutSum);
    return FrameCodec.write(
        List.of(new Frame.Write(write.batch(), write.until(), items, write.access())));
  }

  /** Reads a message, and notes what a welcome allows. */
  public List<Frame> decode(byte[] received) {
    return decode(received, Compression.unpack(received, ANSWERS.message()));
  }

  List<Frame> decode(byte[] received, byte[] plain) {
    listener.transferred(0, received.length);
    List<Frame> message = FrameCodec.read(plain, ANSWERS);
    for (Frame frame : message) {
      if (frame instanceof Frame.Welcome welcome) {
        session = welcome.sync();
        omitsSums = welcome.can().contains(Capabilities.CRC);
        allowsDeltas = welcome.can().contains(Capabilities.DELTA);
        compresses = welcome.can().contains(Capabilities.GZIP);
      }
    }
    LOG.trace("sync={} received {} bytes as {}", session, plain.length, received.length);
    return message;
  }
}
