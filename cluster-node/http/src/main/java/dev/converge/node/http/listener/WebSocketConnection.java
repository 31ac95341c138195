package dev.converge.node.http.listener;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.converge.node.http.message.Body;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.message.WebSocket;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Failures;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.Utf8FrameValidator;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A connection after its upgrade to a WebSocket. It reads only as fast as its listener takes parts,
 * and renders messages only as fast as the client reads. Its state is confined to the connection's
 * thread.
 */
final class WebSocketConnection extends SimpleChannelInboundHandler<WebSocketFrame>
    implements WebSocket {
  private static final Logger LOG = Loggers.of(WebSocketConnection.class);

  /** The constant of RFC 6455, 1.3. */
  private static final String GUID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

  private static final int MAX_REASON = 123;

  /** The time for the last messages and the closing handshake. */
  private static final Duration CLOSE_TIME = Duration.ofSeconds(3);

  private record Outgoing(Supplier<Message> message, CompletableFuture<Boolean> sent) {}

  private record Closing(int code, String reason) {}

  private final SocketChannel channel;
  private final ArrayDeque<Part> incoming = new ArrayDeque<>(0);

  /** The first of these is being sent. */
  private final ArrayDeque<Outgoing> outgoing = new ArrayDeque<>(2);

  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private @Nullable Listener listener;
  private @Nullable Future<?> messageTimer;
  private @Nullable Closing closing;

  /** The code of the client's close frame, which waits for the parts before it; 0 if none. */
  private int clientCode;

  private boolean isText;
  private boolean isListenerBusy;
  private boolean isCloseSent;

  private WebSocketConnection(SocketChannel channel) {
    this.channel = channel;
  }

  /** Adds the headers that complete an opening handshake. */
  static HttpResponse handshake(HttpRequest request, HttpResponse response) {
    String key = request.getHeader("Sec-WebSocket-Key").orElseThrow().value();
    try {
      byte[] hash = MessageDigest.getInstance("SHA-1").digest((key + GUID).getBytes(US_ASCII));
      return new HttpResponse(
              response.status(),
              response.headers().stream().filter(header -> !header.is("Connection")).toList(),
              response.body())
          .addHeader(new HttpHeader("Upgrade", "websocket"))
          .addHeader(new HttpHeader("Connection", "upgrade"))
          .addHeader(
              new HttpHeader("Sec-WebSocket-Accept", Base64.getEncoder().encodeToString(hash)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JVM has no SHA-1, which WebSockets need", e);
    }
  }

  /** Replaces HTTP in the pipeline of {@code http}, which has sent the handshake. */
  static void replace(ChannelHandlerContext http, ListenerSettings settings, Body.Upgrade upgrade) {
    SocketChannel channel = (SocketChannel) http.channel();
    WebSocketConnection socket = new WebSocketConnection(channel);
    try {
      socket.listener = upgrade.opened().apply(socket);
    } catch (RuntimeException e) {
      socket.failed(e);
    }
    channel.closeFuture().addListener(_ -> socket.ended());
    if (!channel.isActive() || channel.isInputShutdown()) {
      channel.close();
      return;
    }
    ChannelPipeline pipeline = http.pipeline();
    pipeline.remove(http.handler());
    pipeline.remove(HttpResponseEncoder.class);
    pipeline.addLast(
        new IdleStateHandler(0, settings.pingInterval().toNanos(), 0, TimeUnit.NANOSECONDS),
        new WebSocket13FrameEncoder(false),
        new FrameSplitter(),
        new WebSocket13FrameDecoder(true, false, FrameSplitter.MAX_PAYLOAD),
        new Utf8FrameValidator(),
        socket);
    pipeline.remove(HttpRequestDecoder.class);
    channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
    channel.config().setAutoRead(true);
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, WebSocketFrame frame) {
    if (frame instanceof CloseWebSocketFrame last) {
      clientCode = last.statusCode() < 0 ? NORMAL : last.statusCode();
      if (isCloseSent) {
        channel.close();
      }
    } else if (frame instanceof PingWebSocketFrame) {
      if (channel.isWritable() && !isCloseSent) {
        channel.writeAndFlush(new PongWebSocketFrame(frame.content().retain()));
      }
    } else if (!(frame instanceof PongWebSocketFrame) && closing == null) {
      isText =
          frame instanceof ContinuationWebSocketFrame
              ? isText
              : frame instanceof TextWebSocketFrame;
      incoming.add(
          new Part(isText, ByteBufUtil.getBytes(frame.content()), frame.isFinalFragment()));
    }
    deliver();
  }

  private void deliver() {
    while (listener != null && !isListenerBusy && closing == null && !incoming.isEmpty()) {
      Part part = incoming.remove();
      limitTime(part, listener.messageTime());
      CompletableFuture<?> taken = listener.received(part).toCompletableFuture();
      if (!taken.isDone() || taken.isCompletedExceptionally()) {
        isListenerBusy = true;
        taken.whenComplete((_, error) -> onThread(() -> taken(error)));
      }
    }
    if (clientCode != 0 && incoming.isEmpty()) {
      beginClosing(clientCode, "");
    }
    channel.config().setAutoRead(incoming.isEmpty());
  }

  private void taken(@Nullable Throwable error) {
    isListenerBusy = false;
    if (error != null) {
      failed(Failures.cause(error));
    }
    try {
      deliver();
    } catch (RuntimeException e) {
      failed(e);
    }
  }

  private void limitTime(Part part, Duration limit) {
    if (part.isLast() && messageTimer != null) {
      messageTimer.cancel(false);
      messageTimer = null;
    } else if (!part.isLast() && messageTimer == null) {
      String why = "a message must arrive completely within " + limit.toSeconds() + " seconds";
      messageTimer =
          channel
              .eventLoop()
              .schedule(() -> beginClosing(POLICY, why), limit.toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  @Override
  public CompletionStage<Boolean> send(Supplier<Message> message) {
    Outgoing next = new Outgoing(message, new CompletableFuture<>());
    if (!onThread(() -> enqueue(next))) {
      next.sent().complete(false);
    }
    return next.sent();
  }

  private void enqueue(Outgoing next) {
    if (closing != null) {
      next.sent().complete(false);
    } else if (outgoing.add(next) && outgoing.size() == 1) {
      sendNext();
    }
  }

  private void sendNext() {
    Outgoing next = outgoing.peek();
    if (next != null) {
      try {
        sendPiece(next.message().get(), true);
      } catch (RuntimeException e) {
        failed(e);
        sent(false);
      }
    } else if (closing != null && !isCloseSent) {
      isCloseSent = true;
      channel
          .writeAndFlush(new CloseWebSocketFrame(closing.code(), closing.reason()))
          .addListener(_ -> {
            if (clientCode != 0) {
              channel.close();
            }
          });
    }
  }

  private void sendPiece(Message message, boolean isFirst) {
    ByteBuf piece;
    boolean isLast;
    try {
      piece = Unpooled.wrappedBuffer(message.pieces().next());
      isLast = !message.pieces().hasNext();
    } catch (RuntimeException e) {
      message.done().run();
      failed(e);
      outgoing.forEach(abandoned -> abandoned.sent().complete(false));
      outgoing.clear();
      sendNext();
      return;
    }
    WebSocketFrame frame =
        !isFirst
            ? new ContinuationWebSocketFrame(isLast, 0, piece)
            : message.isText()
                ? new TextWebSocketFrame(isLast, 0, piece)
                : new BinaryWebSocketFrame(isLast, 0, piece);
    channel
        .writeAndFlush(frame)
        .addListener(written -> {
          // In a later turn, so that a large message does not hold up other connections.
          if (isLast || !written.isSuccess() || !onThread(() -> sendPiece(message, false))) {
            message.done().run();
            sent(isLast && written.isSuccess());
          }
        });
  }

  private void sent(boolean isSuccess) {
    Outgoing done = outgoing.remove();
    sendNext();
    done.sent().complete(isSuccess);
  }

  @Override
  public void close(int code, String reason) {
    onThread(() -> beginClosing(code, reason));
  }

  private void beginClosing(int code, String reason) {
    if (closing != null) {
      return;
    }
    String ascii = reason.replaceAll("[^ -~]", "?");
    end(new Closing(code, ascii.substring(0, Math.min(ascii.length(), MAX_REASON))));
    channel.config().setAutoRead(true);
    Future<?> timer =
        channel
            .eventLoop()
            .schedule(() -> channel.close(), CLOSE_TIME.toNanos(), TimeUnit.NANOSECONDS);
    channel.closeFuture().addListener(_ -> timer.cancel(false));
    if (outgoing.isEmpty()) {
      sendNext();
    }
  }

  private void ended() {
    isCloseSent = true;
    if (closing == null) {
      end(new Closing(GOING_AWAY, ""));
    }
  }

  private void end(Closing how) {
    closing = how;
    incoming.clear();
    if (messageTimer != null) {
      messageTimer.cancel(false);
    }
    closed.complete(null);
  }

  private void failed(Throwable error) {
    LOG.warn("closing a WebSocket after an unexpected error", error);
    close(INTERNAL_ERROR, "internal error; see the node's log");
  }

  @Override
  public CompletionStage<Void> closed() {
    return closed;
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof IdleStateEvent && !isCloseSent) {
      channel.writeAndFlush(new PingWebSocketFrame());
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable error) {
    Connection.failed(context, error);
  }

  /** Runs a task in a later turn of the connection's thread; returns false if that has stopped. */
  private boolean onThread(Runnable task) {
    try {
      channel.eventLoop().execute(task);
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }
}
