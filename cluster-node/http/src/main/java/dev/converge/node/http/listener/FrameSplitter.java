package dev.converge.node.http.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;

/**
 * Turns a WebSocket frame that is large or arrives slowly into fragments (RFC 6455, 5.4). Netty's
 * decoder, which follows and validates them, buffers a whole frame. That would let a client occupy
 * memory that no quota counts.
 */
final class FrameSplitter extends ByteToMessageDecoder {
  /** The largest payload that is passed on. */
  static final int MAX_PAYLOAD = 16 << 10;

  private static final int FINAL = 0x80;
  private static final int MASKED = 0x80;
  private static final int CONTROL = 0x08;
  private static final int SHORT_LENGTH = 126;
  private static final int LONG_LENGTH = 127;
  private static final int MASK_BYTES = 4;

  /** The first byte of the next fragment, with the final bit of the original frame. */
  private int first;

  private int mask;

  /** The payload bytes of the current frame that have not been passed on. */
  private long left;

  /** True after a frame that the decoder rejects by its header, and then closes the connection. */
  private boolean isInvalid;

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (isInvalid) {
      out.add(in.readRetainedSlice(in.readableBytes()));
    } else if (left > 0) {
      fragment(context, in, out);
    } else if (in.readableBytes() >= 2) {
      frame(context, in, out);
    }
  }

  private void frame(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    int at = in.readerIndex();
    int second = in.getUnsignedByte(at + 1);
    int code = second & ~MASKED;
    int header = 2 + (code == LONG_LENGTH ? 8 : code == SHORT_LENGTH ? 2 : 0) + MASK_BYTES;
    isInvalid = (second & MASKED) == 0;
    if (isInvalid || in.readableBytes() < header) {
      if (isInvalid) {
        decode(context, in, out);
      }
      return;
    }
    long length =
        code == LONG_LENGTH
            ? in.getLong(at + 2)
            : code == SHORT_LENGTH ? in.getUnsignedShort(at + 2) : code;
    boolean isControl = (in.getByte(at) & CONTROL) != 0;
    if (length < 0 || (isControl && code >= SHORT_LENGTH)) {
      isInvalid = true;
      decode(context, in, out);
    } else if (length <= MAX_PAYLOAD && in.readableBytes() >= header + length) {
      out.add(in.readRetainedSlice(header + (int) length));
    } else if (!isControl) {
      first = in.getUnsignedByte(at);
      mask = in.getInt(at + header - MASK_BYTES);
      left = length;
      in.skipBytes(header);
      fragment(context, in, out);
    }
  }

  private void fragment(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    int size = (int) Math.min(left, Math.min(in.readableBytes(), MAX_PAYLOAD));
    left -= size;
    ByteBuf fragment =
        context.alloc().buffer(size + 8).writeByte(left == 0 ? first : first & ~FINAL);
    if (size < SHORT_LENGTH) {
      fragment.writeByte(MASKED | size);
    } else {
      fragment.writeByte(MASKED | SHORT_LENGTH).writeShort(size);
    }
    out.add(fragment.writeInt(mask).writeBytes(in, size));
    first &= FINAL; // the rest are continuation frames
    mask = Integer.rotateLeft(mask, Byte.SIZE * (size % MASK_BYTES));
  }
}
