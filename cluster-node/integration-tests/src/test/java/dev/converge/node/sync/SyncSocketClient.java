package dev.converge.node.sync;

import static dev.converge.node.testing.Requests.HTTP;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.Compression;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.node.config.NodeConfig.Endpoint;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A device's WebSocket that says what a test has it say. */
public final class SyncSocketClient implements WebSocket.Listener, AutoCloseable {
  /** The most bytes that a WebSocket frame of these tests adds to its message. */
  private static final int HEADER = 8;

  final CompletableFuture<Integer> closed = new CompletableFuture<>();
  final AtomicLong bytes = new AtomicLong();
  private final BlockingQueue<Frame> heard = new LinkedBlockingQueue<>();
  private final ByteArrayOutputStream message = new ByteArrayOutputStream();
  private final WebSocket socket;

  public SyncSocketClient(Endpoint at, String query, String... protocols) {
    socket =
        HTTP.newWebSocketBuilder()
            .subprotocols(Capabilities.SUBPROTOCOL, protocols)
            .buildAsync(URI.create("ws://" + at + "/v1/sync" + query), this)
            .join();
  }

  public static Frame.Hello hello(String device, Filter... want) {
    Set<String> can = new HashSet<>(Capabilities.DEVICE);
    can.addAll(Set.of(Capabilities.GZIP, Capabilities.PATCH));
    return new Frame.Hello(
        1, 1, device, "run", "test 1.0", Map.of(), List.of(want), new TreeSet<>(), 0, 0, 7, 0, can);
  }

  public SyncSocketClient say(Frame... frames) {
    return say(Compression.pack(FrameCodec.write(List.of(frames))));
  }

  SyncSocketClient say(byte[] sent) {
    bytes.addAndGet(HEADER + sent.length);
    (Compression.isPacked(sent)
            ? socket.sendBinary(ByteBuffer.wrap(sent), true)
            : socket.sendText(new String(sent, UTF_8), true))
        .join();
    return this;
  }

  /** Waits for the next frame of a kind, passing over others but for problems. */
  public <F extends Frame> F next(Class<F> kind) throws InterruptedException {
    while (true) {
      Frame frame = heard.poll(45, TimeUnit.SECONDS);
      if (kind.isInstance(frame)) {
        return kind.cast(frame);
      }
      assertThat(frame)
          .as("before a " + kind.getSimpleName())
          .isNotNull()
          .isNotInstanceOf(Frame.Problem.class);
    }
  }

  Frame.Changes changes(@Nullable String from, Filter... behind) throws InterruptedException {
    return say(new Frame.Got(1, from, List.of(behind), 0)).next(Frame.Changes.class);
  }

  @Override
  public CompletionStage<?> onText(WebSocket from, CharSequence text, boolean last) {
    return onBinary(from, UTF_8.encode(text.toString()), last);
  }

  @Override
  public CompletionStage<?> onBinary(WebSocket from, ByteBuffer piece, boolean last) {
    while (piece.hasRemaining()) {
      message.write(piece.get());
    }
    if (last) {
      bytes.addAndGet(HEADER + message.size());
      heard.addAll(
          FrameCodec.read(
              Compression.unpack(message.toByteArray(), Limits.DEFAULT.message()), Limits.DEFAULT));
      message.reset();
    }
    from.request(1);
    return CompletableFuture.allOf();
  }

  @Override
  public CompletionStage<?> onClose(WebSocket from, int status, String reason) {
    closed.complete(status);
    return closed;
  }

  @Override
  public void onError(WebSocket from, Throwable error) {
    closed.complete(-1);
  }

  @Override
  public void close() {
    socket.abort();
  }
}
