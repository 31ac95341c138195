package dev.converge.examples.edgefleet;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.edge.client.internal.core.Input;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.Compression;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.Limits;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A device's WebSocket connection. The JDK client serves thousands of them on one thread. */
final class FleetSocket implements WebSocket.Listener {
  private static final int MASK = 4;

  private final long link;
  private final Consumer<Input> device;
  private final Tally tally;
  private final ByteArrayOutputStream message = new ByteArrayOutputStream();
  private final CompletableFuture<WebSocket> opened;

  /** The most recent send. The JDK allows only one outstanding send at a time. */
  private CompletableFuture<WebSocket> sent;

  FleetSocket(HttpClient http, URI node, long link, Consumer<Input> device, Tally tally) {
    this.link = link;
    this.device = device;
    this.tally = tally;
    URI address = URI.create(node.resolve("/v1/sync").toString().replaceFirst("^http", "ws"));
    opened =
        http.newWebSocketBuilder().subprotocols(Capabilities.SUBPROTOCOL).buildAsync(address, this);
    sent =
        opened.whenComplete((socket, error) ->
            device.accept(
                error == null
                    ? new Input.Opened(link)
                    : new Input.Lost(link, String.valueOf(error.getMessage()), 0)));
  }

  void send(Frame frame) {
    byte[] bytes = Compression.pack(FrameCodec.write(List.of(frame)));
    tally.bytesUp.addAndGet(framed(bytes.length) + MASK);
    sent =
        sent.thenCompose(socket ->
            Compression.isPacked(bytes)
                ? socket.sendBinary(ByteBuffer.wrap(bytes), true)
                : socket.sendText(new String(bytes, UTF_8), true));
  }

  /** Returns the payload size plus the WebSocket frame header (RFC 6455, section 5.2). */
  private static long framed(long payload) {
    return payload + (payload < 126 ? 2 : payload < 65_536 ? 4 : 10);
  }

  void close() {
    var unused = opened.thenAccept(WebSocket::abort);
  }

  @Override
  public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean last) {
    return onBinary(socket, UTF_8.encode(text.toString()), last);
  }

  @Override
  public @Nullable CompletionStage<?> onBinary(WebSocket socket, ByteBuffer piece, boolean last) {
    byte[] bytes = new byte[piece.remaining()];
    piece.get(bytes);
    message.writeBytes(bytes);
    if (last) {
      tally.bytesDown.addAndGet(framed(message.size()));
      List<Frame> frames =
          FrameCodec.read(
              Compression.unpack(message.toByteArray(), Limits.DEFAULT.message()), Limits.DEFAULT);
      message.reset();
      tally.slowed.addAndGet(frames.stream().filter(Frame.Slow.class::isInstance).count());
      device.accept(new Input.Received(link, frames));
    }
    socket.request(1);
    return null;
  }

  @Override
  public @Nullable CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
    device.accept(new Input.Lost(link, "the gateway closed the connection", 0));
    return null;
  }

  @Override
  public void onError(WebSocket socket, Throwable error) {
    device.accept(new Input.Lost(link, error.toString(), 0));
  }
}
