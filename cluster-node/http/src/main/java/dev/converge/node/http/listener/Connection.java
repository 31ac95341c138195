package dev.converge.node.http.listener;

import dev.converge.node.http.message.HttpResponse;
import dev.converge.replica.logging.Loggers;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.CodecException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleState;
import io.netty.handler.timeout.IdleStateEvent;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The life of one client's connection: whether it is idle, and how it closes between two requests.
 * Confined to the connection's thread, except where stated.
 */
final class Connection extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = Loggers.of(Connection.class);

  /** Lets a flood of unused connections displace its own, and not those that clients work with. */
  private static final long UNUSED_HEAD_START = Duration.ofMinutes(1).toNanos();

  /** The time for which a closing connection still reads what its client is sending. */
  private static final Duration LINGER = Duration.ofSeconds(2);

  private final SocketChannel channel;
  private final @Nullable SslHandler encryption;
  private final Optional<InetAddress> address;
  private final List<Exchanges.Exchange> unanswered = new ArrayList<>(1);
  private final CompletableFuture<Void> over = new CompletableFuture<>();

  /** The requests whose responses have not been sent completely. */
  private int active;

  private boolean isMultiplexed;
  private volatile boolean isClosing;
  private volatile long idleSince = System.nanoTime() - UNUSED_HEAD_START;

  Connection(SocketChannel channel, @Nullable SslHandler encryption) {
    this.channel = channel;
    this.encryption = encryption;
    this.address = Optional.ofNullable(channel.remoteAddress()).map(it -> it.getAddress());
    channel.closeFuture().addListener(_ -> endIfAnswered());
  }

  Optional<InetAddress> address() {
    return address;
  }

  Optional<SSLSession> tls() {
    return encryption == null ? Optional.empty() : Optional.of(encryption.engine().getSession());
  }

  /** Records that the connection speaks HTTP/2, whose codec lets running streams end on a close. */
  void multiplexed() {
    isMultiplexed = true;
  }

  void began(Exchanges.Exchange exchange) {
    unanswered.add(exchange);
    active++;
    idleSince = Long.MAX_VALUE;
  }

  /** Records a response; {@code isLast} if it asks the client to use another connection. */
  void responded(Exchanges.Exchange exchange, boolean isLast) {
    unanswered.remove(exchange);
    if (isLast && isMultiplexed) {
      channel.close();
    }
    endIfAnswered();
  }

  void ended() {
    if (--active == 0) {
      idleSince = System.nanoTime();
      if (isClosing && channel.isActive() && !channel.isOutputShutdown()) {
        channel.close();
      }
    }
  }

  /** Records that the connection has become a WebSocket, which ends in its own way. */
  void upgraded() {
    over.complete(null);
  }

  private void endIfAnswered() {
    if (unanswered.isEmpty() && (isClosing || !channel.isOpen())) {
      over.complete(null);
    }
  }

  /** Completes when the connection serves no more requests; never fails. Thread-safe. */
  CompletableFuture<Void> over() {
    return over;
  }

  boolean isClosing() {
    return isClosing;
  }

  /** Returns the nano time of the last response; the maximum if in use or closing. Thread-safe. */
  long idleSince() {
    return isClosing ? Long.MAX_VALUE : idleSince;
  }

  /**
   * Closes after the running requests, which get a 503 if they take longer than {@code limit}.
   * Thread-safe.
   */
  void closeWithin(Duration limit) {
    isClosing = true;
    channel.eventLoop().execute(() -> beginClosing(limit));
  }

  private void beginClosing(Duration limit) {
    if (over.isDone()) {
      return;
    }
    if (active == 0 || isMultiplexed) {
      channel.close();
    }
    if (!unanswered.isEmpty()) {
      channel.eventLoop().schedule(this::giveUp, limit.toNanos(), TimeUnit.NANOSECONDS);
    }
    endIfAnswered();
  }

  private void giveUp() {
    List.copyOf(unanswered).forEach(late -> late.respond(HttpResponse.create().withStatus(503)));
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof IdleStateEvent idle && idle.state() == IdleState.ALL_IDLE) {
      channel.config().setOption(ChannelOption.SO_LINGER, 0);
      context.close(); // from the front of the pipeline, so that no codec waits for the client
    } else {
      context.fireUserEventTriggered(event);
    }
  }

  static void close(Channel channel, boolean isReset) {
    if (isReset && channel.isOpen()) {
      channel.config().setOption(ChannelOption.SO_LINGER, 0);
    }
    channel.close();
  }

  /**
   * Closes a connection whose client may still be sending. Closing it with unread input would reset
   * it, and the client would lose the response.
   */
  static void closeAfterInput(Channel channel) {
    if (channel instanceof SocketChannel socket && socket.isActive()) {
      SslHandler tls = socket.pipeline().get(SslHandler.class);
      (tls == null ? socket.newSucceededFuture() : tls.closeOutbound())
          .addListener(_ -> socket.shutdownOutput());
      socket.config().setAutoRead(true);
      socket.eventLoop().schedule(() -> socket.close(), LINGER.toNanos(), TimeUnit.NANOSECONDS);
    } else {
      channel.close();
    }
  }

  /**
   * Closes a connection after an error, which is routine if the client or the network caused it.
   */
  static void failed(ChannelHandlerContext context, Throwable error) {
    if (error instanceof IOException || error instanceof CodecException || isOfHttp2(error)) {
      // Not the message, which may quote what the client has sent.
      LOG.debug("closing a connection after {}", error.getClass().getName());
    } else {
      LOG.warn("closing a connection after an unexpected error", error);
    }
    context.close();
  }

  private static boolean isOfHttp2(Throwable error) {
    return error.getClass().getName().startsWith("io.netty.handler.codec.http2.");
  }
}
