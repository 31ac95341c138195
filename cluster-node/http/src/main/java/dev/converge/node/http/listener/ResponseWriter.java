package dev.converge.node.http.listener;

import dev.converge.node.http.message.Body;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.message.MediaTypes;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.ScalaStages;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.util.Date;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.Done;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.UniqueKillSwitch;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;

/** Writes responses to connections, streamed bodies as fast as their clients read. Thread-safe. */
final class ResponseWriter {
  private static final Logger LOG = Loggers.of(ResponseWriter.class);

  private static final AsciiString SERVER = AsciiString.cached("Server");
  private static final AsciiString DATE = AsciiString.cached("Date");
  private static final AsciiString CONTENT_TYPE = AsciiString.cached("Content-Type");
  private static final AsciiString CONTENT_LENGTH = AsciiString.cached("Content-Length");

  /** Names are constants of the node. Values are validated, as they may contain a user's text. */
  private static final DefaultHttpHeadersFactory HEADERS =
      RequestDecoder.HEADERS.withNameValidation(false);

  /** Small pieces that are produced during a write share the next one, up to this size. */
  private static final long GATHERED_BYTES = 16 << 10;

  private record Second(long number, AsciiString text) {}

  private final AsciiString server;
  private final Materializer materializer;
  private volatile Second second = new Second(0, AsciiString.EMPTY_STRING);

  ResponseWriter(String server, Materializer materializer) {
    this.server = AsciiString.cached(server);
    this.materializer = materializer;
  }

  /**
   * Sends a response. Call it on the connection's thread.
   *
   * @param hasBody false for a HEAD request
   * @param hasChunks whether the client understands the chunked transfer coding
   * @return completes when the operating system has taken all of it
   * @throws IllegalArgumentException if a header is invalid; nothing was sent
   */
  ChannelFuture write(
      ChannelHandlerContext to, HttpResponse response, boolean hasBody, boolean hasChunks) {
    HttpResponseStatus status = HttpResponseStatus.valueOf(response.status());
    HttpHeaders headers = headers(response);
    Body body = response.body();
    if (!hasBody || body.length() == 0 || body instanceof Body.Strict) {
      return to.writeAndFlush(
          new DefaultFullHttpResponse(
              HttpVersion.HTTP_1_1,
              status,
              hasBody && body instanceof Body.Strict whole
                  ? Unpooled.wrappedBuffer(whole.data())
                  : Unpooled.EMPTY_BUFFER,
              headers,
              EmptyHttpHeaders.INSTANCE));
    }
    if (body.length() == Body.UNKNOWN && hasChunks) {
      headers.add("Transfer-Encoding", "chunked");
    }
    to.writeAndFlush(new DefaultHttpResponse(HttpVersion.HTTP_1_1, status, headers));
    ChannelPromise sent = to.newPromise();
    // It starts even if the client has left, because its end releases what the route holds.
    materializer.executionContext().execute(() -> stream(to, body, sent));
    return sent;
  }

  private HttpHeaders headers(HttpResponse response) {
    HttpHeaders headers = HEADERS.newHeaders();
    for (HttpHeader header : response.headers()) {
      headers.add(header.name(), header.value());
    }
    if (!server.isEmpty()) {
      headers.add(SERVER, server);
    }
    headers.add(DATE, date());
    Body body = response.body();
    if (!body.type().equals(MediaTypes.NONE)) {
      headers.add(CONTENT_TYPE, body.type());
    }
    int status = response.status();
    if (body.length() != Body.UNKNOWN && status >= 200 && status != 204 && status != 304) {
      headers.add(CONTENT_LENGTH, Long.toString(body.length()));
    }
    return headers;
  }

  @SuppressWarnings("JavaUtilDate") // Netty's formatter takes nothing else
  private AsciiString date() {
    long now = System.currentTimeMillis();
    Second known = second;
    if (known.number() != now / 1_000) {
      known = new Second(now / 1_000, new AsciiString(DateFormatter.format(new Date(now))));
      second = known;
    }
    return known.text();
  }

  private void stream(ChannelHandlerContext to, Body body, ChannelPromise sent) {
    AtomicLong bytes = new AtomicLong();
    Pair<UniqueKillSwitch, CompletionStage<Done>> running;
    try {
      running =
          body.bytes()
              .batchWeighted(
                  GATHERED_BYTES, piece -> (long) piece.size(), piece -> piece, ByteString::concat)
              .viaMat(KillSwitches.single(), Keep.right())
              .mapAsync(1, piece -> write(to, piece, bytes.addAndGet(piece.size()), body.length()))
              .toMat(Sink.ignore(), Keep.both())
              .run(materializer);
    } catch (RuntimeException e) {
      fail(sent, e);
      return;
    }
    ChannelFutureListener stop = _ -> running.first().shutdown();
    to.channel().closeFuture().addListener(stop);
    ScalaStages.plain(running.second())
        .whenComplete((_, error) -> {
          to.channel().closeFuture().removeListener(stop);
          if (error != null) {
            fail(sent, Failures.cause(error));
          } else if (body.length() != Body.UNKNOWN && bytes.get() < body.length()) {
            fail(sent, new IllegalStateException("the body is shorter than its length"));
          } else {
            to.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT, sent);
          }
        });
  }

  private static CompletionStage<Boolean> write(
      ChannelHandlerContext to, ByteString piece, long end, long length) {
    if (length != Body.UNKNOWN && end > length) {
      throw new IllegalStateException("the body is longer than its length");
    }
    CompletableFuture<Boolean> written = new CompletableFuture<>();
    to.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(piece.toArrayUnsafe())))
        .addListener(result -> {
          if (result.isSuccess()) {
            written.complete(true);
          } else {
            written.completeExceptionally(result.cause());
          }
        });
    return written;
  }

  private static void fail(ChannelPromise sent, Throwable why) {
    if (sent.channel().isActive() && !(why instanceof IOException)) {
      LOG.warn("a response was cut off because its body failed: {}", why.toString());
    }
    sent.tryFailure(why);
  }
}
