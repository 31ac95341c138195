package dev.converge.node.http.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;

/**
 * Reads the first bytes of a connection, and continues with HTTP/2 if they are its preface (RFC
 * 9113, 3.4), or else with HTTP/1.1. The only class that needs {@code netty-codec-http2}.
 */
final class Http2 extends ByteToMessageDecoder {
  /** The requests that one connection can have in progress. */
  static final int MAX_STREAMS = 256;

  private static final ByteBuf PREFACE = Http2CodecUtil.connectionPrefaceBuf();

  private final Connection connection;
  private final HttpListener.Shared shared;

  Http2(Connection connection, HttpListener.Shared shared) {
    this.connection = connection;
    this.shared = shared;
  }

  /** Makes an engine accept HTTP/2 if the client offers it (RFC 7301). */
  static void offer(SSLEngine engine) {
    engine.setHandshakeApplicationProtocolSelector((_, offered) ->
        offered.contains("h2") ? "h2" : offered.contains("http/1.1") ? "http/1.1" : "");
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    int known = Math.min(in.readableBytes(), PREFACE.readableBytes());
    if (!ByteBufUtil.equals(PREFACE, PREFACE.readerIndex(), in, in.readerIndex(), known)) {
      HttpListener.speakHttp1(context.pipeline(), connection, shared);
      context.pipeline().remove(this);
    } else if (known == PREFACE.readableBytes()) {
      speakHttp2(context);
      context.pipeline().remove(this);
    }
  }

  private void speakHttp2(ChannelHandlerContext context) {
    connection.multiplexed();
    context.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
    Http2Settings settings =
        new Http2Settings()
            .maxConcurrentStreams(MAX_STREAMS)
            .maxHeaderListSize(shared.settings().maxUri() + shared.settings().maxHeaderBytes());
    Http2FrameCodec codec =
        Http2FrameCodecBuilder.forServer()
            .initialSettings(settings)
            .gracefulShutdownTimeoutMillis(-1) // the connection has its own deadline
            .decoderEnforceMaxRstFramesPerWindow(0, 0) // see ResetLimit
            .build();
    context
        .pipeline()
        .addLast(
            codec,
            new ResetLimit(codec),
            new Http2MultiplexHandler(
                new ChannelInitializer<Http2StreamChannel>() {
                  @Override
                  protected void initChannel(Http2StreamChannel stream) {
                    stream
                        .pipeline()
                        .addLast(
                            new Http2StreamFrameToHttpObjectCodec(true),
                            new Exchanges(connection, shared));
                  }
                }),
            new ChannelInboundHandlerAdapter() {
              @Override
              public void exceptionCaught(ChannelHandlerContext last, Throwable error) {
                Connection.failed(last, error);
              }
            });
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
    if (event instanceof ChannelInputShutdownEvent) {
      context.close();
    }
    super.userEventTriggered(context, event);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable error) {
    Connection.failed(context, error);
  }

  /**
   * Ends a connection that keeps cancelling requests before their response, which evades the limit
   * on streams. Netty's own limit would also count the closing of event streams.
   */
  private static final class ResetLimit extends ChannelInboundHandlerAdapter {
    private static final int MAX_RESETS = 200;
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Http2FrameCodec codec;
    private long since = System.nanoTime();
    private int resets;

    ResetLimit(Http2FrameCodec codec) {
      this.codec = codec;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object frame) {
      Http2Stream stream =
          frame instanceof Http2ResetFrame reset
              ? codec.connection().stream(reset.stream().id())
              : null;
      boolean counts = stream != null && !stream.isHeadersSent();
      context.fireChannelRead(frame);
      if (counts && System.nanoTime() - since > WINDOW_NANOS) {
        since = System.nanoTime();
        resets = 0;
      }
      if (counts && ++resets == MAX_RESETS + 1) {
        codec.onError(
            context.pipeline().context(codec),
            true,
            Http2Exception.connectionError(
                Http2Error.ENHANCE_YOUR_CALM, "too many requests were cancelled"));
        context.pipeline().context(codec).flush();
      }
    }
  }
}
