package dev.converge.replica.connection;

import dev.converge.replica.connection.Connection.Message;
import dev.converge.replica.logging.Loggers;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/**
 * Connects a {@link Line} to a socket: passes bytes between them, and supplies the time. Confined
 * to the socket's thread, except for {@link #failed}.
 */
final class SocketHandler extends SimpleChannelInboundHandler<ByteBuf> {
  private static final Logger LOG = Loggers.of(PeerConnections.class);
  private static final long TICK_MILLIS = 100;

  /** A listener for a line's events, called on the socket's thread; must not block. */
  interface Owner {
    /** Signals that both ends are authenticated. */
    void proved(Line line);

    /** Handles a received message. */
    void received(Message message);

    /** Signals that the line has ended, with the reason. */
    void ended(Line line, String why);
  }

  private final Line line;
  private final Owner owner;
  private final AtomicBoolean hasEnded = new AtomicBoolean();
  private final DelayedMessages delayed = new DelayedMessages(this::deliver);
  private boolean wasUp;

  SocketHandler(Line line, Owner owner) {
    super(ByteBuf.class);
    this.line = line;
    this.owner = owner;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    if (context.channel().remoteAddress() instanceof InetSocketAddress remote) {
      line.connectedTo(remote.getAddress());
    }
    Future<?> ticks =
        context
            .executor()
            .scheduleWithFixedDelay(
                () -> tick(context), TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    context.channel().closeFuture().addListener(_ -> ticks.cancel(false));
    line.onWake(() -> writeSoon(context));
    write(context);
  }

  private void tick(ChannelHandlerContext context) {
    write(context);
    String why = line.end();
    if (why != null) {
      end(why);
      abort(context);
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
    if (hasEnded.get()) {
      return;
    }
    List<Message> messages = line.received(bytes.nioBuffer());
    if (!wasUp && line.isUp()) {
      wasUp = true;
      owner.proved(line);
    }
    delayed.add(messages, line.delayNanos(), context.executor());
    write(context);
  }

  /** A delayed message must not arrive after those of the next connection. */
  private void deliver(Message message) {
    if (!hasEnded.get()) {
      owner.received(message);
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (context.channel().isWritable()) {
      writeSoon(context); // after the thread's other sockets have had their turn
    }
  }

  private void writeSoon(ChannelHandlerContext context) {
    try {
      context.executor().execute(() -> write(context));
    } catch (RejectedExecutionException e) {
      LOG.debug("dropping messages for {}, because this node is stopping", line.peer(), e);
    }
  }

  /** Leaves what the socket cannot take in the line, where small messages overtake large ones. */
  private void write(ChannelHandlerContext context) {
    while (!hasEnded.get() && context.channel().isWritable()) {
      byte[] next = line.next();
      if (next == null) {
        closeIfEnded(context);
        break;
      }
      context.write(Unpooled.wrappedBuffer(next), context.voidPromise());
    }
    context.flush();
  }

  private void closeIfEnded(ChannelHandlerContext context) {
    String why = line.end();
    if (why != null) {
      end(why);
      context.write(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }
  }

  /** Closes the socket with all that waits in it, so that nothing old arrives later. */
  private static void abort(ChannelHandlerContext context) {
    if (context.channel().isOpen()) {
      context.channel().config().setOption(ChannelOption.SO_LINGER, 0);
      context.pipeline().firstContext().close(); // TLS would wait to send its last message
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable error) {
    Throwable cause =
        error instanceof DecoderException
            ? Objects.requireNonNullElse(error.getCause(), error)
            : error;
    if (!(cause instanceof IOException)) {
      LOG.error("closing the connection with {} after an unexpected error", line.peer(), cause);
    }
    failed(cause);
    context.close();
  }

  @Override
  public void channelUnregistered(ChannelHandlerContext context) {
    if (context.executor().isShuttingDown()) {
      end("this node is stopping");
    } else {
      end(line.peer() + " closed the connection", true);
    }
  }

  /** Ends the line, also if it never got a socket. */
  void failed(Throwable cause) {
    boolean isByPeer =
        line.remoteHost() == null
            ? cause instanceof ConnectException && !(cause instanceof ConnectTimeoutException)
            : cause instanceof IOException;
    end(Objects.requireNonNullElse(cause.getMessage(), "the connection was closed"), isByPeer);
  }

  private void end(String why) {
    end(why, false);
  }

  private void end(String why, boolean isByPeer) {
    if (hasEnded.compareAndSet(false, true)) {
      if (isByPeer) {
        line.closedByPeer();
      }
      line.release();
      owner.ended(line, why);
    }
  }
}
