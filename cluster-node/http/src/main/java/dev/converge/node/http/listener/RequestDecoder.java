package dev.converge.node.http.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpUtil;
import java.util.List;

/**
 * A decoder of HTTP/1.1 for one connection. It tolerates what cannot make a proxy find the end of a
 * request elsewhere than this node does.
 */
final class RequestDecoder extends HttpRequestDecoder {
  /** Allows DEL in values, unlike Netty's default. A response may repeat a request's value. */
  static final DefaultHttpHeadersFactory HEADERS =
      DefaultHttpHeadersFactory.headersFactory().withValueValidator(RequestDecoder::checkValue);

  /** The method, the version and the spaces around the URI. */
  private static final int LINE_OVERHEAD = 64;

  private static final int PIECE_BYTES = 32 << 10;
  private static final int CRLF_BYTES = 2;

  /** The bytes before the next chunk's size; negative if none follows. Netty's state is private. */
  private long untilSize = -1;

  RequestDecoder(ListenerSettings settings) {
    super(
        new HttpDecoderConfig()
            .setMaxInitialLineLength(settings.maxUri() + LINE_OVERHEAD)
            .setMaxHeaderSize(settings.maxHeaderBytes())
            .setMaxChunkSize(PIECE_BYTES)
            .setHeadersFactory(HEADERS)
            .setStrictLineParsing(false) // a health check in a shell script ends lines with LF
            .setAllowDuplicateContentLengths(true));
  }

  private static void checkValue(CharSequence value) {
    for (int i = 0; i < value.length(); i++) {
      if (value.charAt(i) < ' ' && value.charAt(i) != '\t') {
        throw new IllegalArgumentException("a header value has a control character");
      }
    }
  }

  @Override
  protected void handleTransferEncodingChunkedWithContentLength(HttpMessage message) {
    // A proxy might go by the other header, and see a second request in the body.
    throw new IllegalArgumentException("both Transfer-Encoding and Content-Length");
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
      throws Exception {
    if (untilSize == 0) {
      beginChunk(in);
    }
    int before = in.readableBytes();
    super.decode(context, in, out);
    untilSize -= before - in.readableBytes();
    if (!out.isEmpty() && out.getLast() instanceof HttpMessage head) {
      untilSize = HttpUtil.isTransferEncodingChunked(head) ? 0 : -1;
    }
  }

  /**
   * Removes the spaces after a chunk's size, once its line is complete. Clients that reserve a
   * fixed width send them. Netty still validates the line.
   */
  private void beginChunk(ByteBuf in) {
    int start = in.readerIndex();
    int lineFeed = in.indexOf(start, in.writerIndex(), (byte) '\n');
    if (lineFeed < 0) {
      return;
    }
    int end = start;
    long size = 0;
    while (size <= Integer.MAX_VALUE && Character.digit(in.getUnsignedByte(end), 16) >= 0) {
      size = 16 * size + Character.digit(in.getUnsignedByte(end++), 16);
    }
    int padding = 0;
    while (in.getByte(end + padding) == ' ' || in.getByte(end + padding) == '\t') {
      padding++;
    }
    if (padding > 0 && in.getByte(end + padding) == '\r') {
      for (int i = end - 1; i >= start; i--) {
        in.setByte(i + padding, in.getByte(i));
      }
      in.skipBytes(padding);
    }
    untilSize = size == 0 ? -1 : lineFeed + 1L - in.readerIndex() + size + CRLF_BYTES;
  }
}
