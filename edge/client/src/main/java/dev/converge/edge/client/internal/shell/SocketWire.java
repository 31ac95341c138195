package dev.converge.edge.client.internal.shell;

import dev.converge.edge.client.shell.Transport;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.Compression;
import dev.converge.edge.protocol.internal.Deltas;
import dev.converge.edge.protocol.internal.FrameCodec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** The messages of one WebSocket, of which small ones are delta-encoded. One thread receives. */
final class SocketWire {
  private final Wire wire;
  private final Deltas sent = new Deltas();
  private final Deltas received = new Deltas();

  SocketWire(Transport.Listener listener) {
    this.wire = new Wire(true, listener);
  }

  /** Sends a message. The lock keeps deltas in the order in which they were encoded. */
  synchronized void send(List<Frame> frames, Consumer<String> text, Consumer<byte[]> binary) {
    List<Frame> message = new ArrayList<>(frames);
    message.replaceAll(frame -> frame instanceof Frame.Hello hello ? forSocket(hello) : frame);
    byte[] plain = FrameCodec.write(message);
    if (wire.allowsDeltas() && plain.length <= Deltas.LARGEST) {
      byte[] delta = sent.encode(plain);
      wire.logSent(plain, delta);
      binary.accept(delta);
      return;
    }
    byte[] bytes = wire.encode(message, plain);
    if (Compression.isPacked(bytes)) {
      binary.accept(bytes);
    } else {
      text.accept(new String(bytes, StandardCharsets.UTF_8));
    }
  }

  /**
   * The transport announces these itself, as an application's own may not read deltas or keep the
   * order.
   */
  private static Frame.Hello forSocket(Frame.Hello hello) {
    Set<String> can = new HashSet<>(hello.can());
    can.add(Capabilities.DELTA);
    can.add(Capabilities.PUSH);
    return new Frame.Hello(
        hello.lowest(),
        hello.highest(),
        hello.device(),
        hello.run(),
        hello.client(),
        hello.types(),
        hello.want(),
        hello.code(),
        hello.now(),
        hello.lastSync(),
        hello.pending(),
        hello.oldest(),
        can,
        hello.history());
  }

  List<Frame> decode(String text) {
    return wire.decode(text.getBytes(StandardCharsets.UTF_8));
  }

  List<Frame> decode(byte[] binary) {
    return Compression.isPacked(binary)
        ? wire.decode(binary)
        : wire.decode(binary, received.decode(binary));
  }
}
