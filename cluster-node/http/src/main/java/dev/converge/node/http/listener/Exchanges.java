package dev.converge.node.http.listener;

import dev.converge.node.http.listener.RequestHeads.Head;
import dev.converge.node.http.listener.RequestHeads.MalformedException;
import dev.converge.node.http.message.Body;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.replica.logging.Loggers;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Serves the requests of an HTTP/1.1 connection in order, or the one of an HTTP/2 stream. The next
 * request begins once the operating system has taken the response, so a client that does not read
 * is not served. Confined to the connection's thread.
 */
final class Exchanges extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = Loggers.of(Exchanges.class);

  private static final HttpHeader KEEP_ALIVE = new HttpHeader("Connection", "keep-alive");

  private final Connection connection;
  private final HttpListener.Shared shared;

  /** What has arrived behind the current request. */
  private final ArrayDeque<Object> pipelined = new ArrayDeque<>(0);

  private @Nullable Exchange current;
  private boolean isInputClosed;

  /** True once no further request is served. */
  private boolean isEnding;

  Exchanges(Connection connection, HttpListener.Shared shared) {
    this.connection = connection;
    this.shared = shared;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (isEnding) {
      ReferenceCountUtil.release(message);
    } else if (!pipelined.isEmpty() || (current != null && current.body.isComplete())) {
      pipelined.add(message);
      context.channel().config().setAutoRead(false);
    } else {
      accept(context, message);
    }
  }

  private void accept(ChannelHandlerContext context, Object message) {
    try {
      if (message instanceof io.netty.handler.codec.http.HttpRequest first) {
        current = new Exchange(context, first, RequestHeads.check(first, shared.settings()));
      }
      if (message instanceof HttpContent piece && current != null) {
        current.add(piece);
      }
    } catch (MalformedException e) {
      LOG.debug("malformed request: {}", e.getMessage());
      isEnding = true;
      HttpResponse problem =
          shared.handler().malformed(e.status, e.title, String.valueOf(e.getMessage()));
      shared
          .writer()
          .write(context, problem.addHeader(HttpHeader.CLOSE), true, true)
          .addListener(_ -> Connection.closeAfterInput(context.channel()));
    } finally {
      ReferenceCountUtil.release(message);
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    if (current != null) {
      current.start();
    }
  }

  private void resume(ChannelHandlerContext context) {
    while (!isEnding && !pipelined.isEmpty() && (current == null || !current.body.isComplete())) {
      accept(context, pipelined.remove());
    }
    channelReadComplete(context);
    if (pipelined.isEmpty() && isInputClosed) {
      inputClosed(context);
    } else if (pipelined.isEmpty() && (current == null || !current.body.isBlocked())) {
      context.channel().config().setAutoRead(true);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent || event instanceof SslCloseCompletionEvent) {
      isInputClosed = true;
      if (pipelined.isEmpty()) {
        inputClosed(context);
      }
    }
    context.fireUserEventTriggered(event);
  }

  /** A client may close its side and still read the response, unless that has no end. */
  private void inputClosed(ChannelHandlerContext context) {
    if (current == null || current.isOpenEnded) {
      context.close();
    } else if (!current.body.isComplete()) {
      current.cutOff();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    isEnding = true;
    if (current != null && !current.body.isComplete()) {
      current.cutOff();
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    pipelined.forEach(ReferenceCountUtil::release);
    pipelined.clear();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable error) {
    Connection.failed(context, error);
  }

  /** One request and its response. */
  final class Exchange {
    private final ChannelHandlerContext context;
    private final Head head;
    private final IncomingBody body;
    private final boolean isHttp10;
    private final boolean isKeptAlive;
    private final boolean expectsContinue;
    private @Nullable HttpRequest request;
    private @Nullable Future<?> timeout;
    private boolean hasResponded;
    private boolean isOpenEnded;

    private Exchange(
        ChannelHandlerContext context, io.netty.handler.codec.http.HttpRequest first, Head head) {
      this.context = context;
      this.head = head;
      this.body = new IncomingBody(context.executor(), head.length(), this::bodyWanted);
      this.isHttp10 = first.protocolVersion().equals(HttpVersion.HTTP_1_0);
      this.isKeptAlive = HttpUtil.isKeepAlive(first);
      this.expectsContinue = head.length() != 0 && HttpUtil.is100ContinueExpected(first);
    }

    private void add(HttpContent piece) {
      if (piece.decoderResult().isFailure()) {
        cutOff();
        return;
      }
      boolean wasBlocked = body.isBlocked();
      body.add(ByteBufUtil.getBytes(piece.content()), piece instanceof LastHttpContent);
      if (wasBlocked || body.isComplete()) {
        start();
      }
      if (request != null && body.isBlocked()) {
        context.channel().config().setAutoRead(false);
      }
    }

    private void cutOff() {
      body.fail(new IOException("the request body is incomplete"));
      start();
    }

    private void bodyWanted() {
      if (expectsContinue && !hasResponded) {
        context.writeAndFlush(
            new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
      }
      context.channel().config().setAutoRead(true);
    }

    /** Passes the request to the handler, unless that has happened. */
    private void start() {
      if (request != null) {
        return;
      }
      boolean isGet = head.method().equals("HEAD") && shared.settings().isHeadLikeGet();
      HttpRequest started =
          new HttpRequest(
              isGet ? "GET" : head.method(),
              head.target(),
              head.headers(),
              body.simplified(),
              connection.address(),
              connection.tls());
      request = started;
      connection.began(this);
      CompletableFuture<HttpResponse> pending =
          shared.handler().handle(started).toCompletableFuture();
      if (pending.isDone()) {
        respond(pending);
        return;
      }
      Duration limit = shared.settings().requestTimeout();
      if (!limit.isZero()) {
        timeout =
            context
                .executor()
                .schedule(
                    () -> respond(shared.handler().timedOut(started)),
                    limit.toNanos(),
                    TimeUnit.NANOSECONDS);
      }
      pending.whenCompleteAsync((_, _) -> respond(pending), context.executor());
    }

    private void respond(CompletableFuture<HttpResponse> done) {
      try {
        respond(done.join());
      } catch (RuntimeException e) {
        LOG.error("cannot send the response to {}", request, e);
        respond(HttpResponse.create().withStatus(500).addHeader(HttpHeader.CLOSE));
      }
    }

    /** Sends the response; ignores a second one, which has come after a timeout. */
    void respond(HttpResponse response) {
      if (hasResponded) {
        return;
      }
      if (response.body() instanceof Body.Upgrade upgrade && request != null) {
        HttpResponse accepted = WebSocketConnection.handshake(request, response);
        shared.writer().write(context, accepted, false, true);
        responded(response);
        isEnding = true;
        connection.upgraded();
        WebSocketConnection.replace(context, shared.settings(), upgrade);
        return;
      }
      boolean hasBody = !head.method().equals("HEAD");
      boolean isStream = hasBody && response.body().length() == Body.UNKNOWN;
      boolean isAsked = response.headers().contains(HttpHeader.CLOSE);
      boolean isLast =
          isAsked
              || !isKeptAlive
              || !body.isComplete()
              || connection.isClosing()
              || (isStream && isHttp10)
              || (isInputClosed && pipelined.isEmpty());
      HttpResponse whole = response;
      if (!isAsked && (isLast || isHttp10)) {
        whole = response.addHeader(isLast ? HttpHeader.CLOSE : KEEP_ALIVE);
      }
      ChannelFuture sent = shared.writer().write(context, whole, hasBody, !isHttp10);
      responded(response);
      isOpenEnded = isStream;
      if (sent.isDone()) {
        ended(sent, isLast);
      } else {
        sent.addListener(_ -> ended(sent, isLast));
      }
    }

    private void responded(HttpResponse response) {
      hasResponded = true;
      if (timeout != null) {
        timeout.cancel(false);
      }
      if (!body.isComplete()) {
        body.fail(new IOException("the request has been answered"));
      }
      connection.responded(this, response.headers().contains(HttpHeader.CLOSE));
    }

    private void ended(ChannelFuture sent, boolean isLast) {
      current = null;
      isEnding |= isLast || !sent.isSuccess();
      if (!sent.isSuccess()) {
        // Without chunks, an orderly close would look like the end of the body.
        Connection.close(context.channel(), /* isReset= */ isHttp10);
      } else if (isLast && (!body.isComplete() || !pipelined.isEmpty()) && !isInputClosed) {
        Connection.closeAfterInput(context.channel());
      } else if (isLast) {
        context.close();
      } else if (!pipelined.isEmpty()
          || isInputClosed
          || !context.channel().config().isAutoRead()) {
        // In a later turn, so that one client's pipeline does not hold up other connections.
        context.executor().execute(() -> resume(context));
      }
      connection.ended();
    }
  }
}
