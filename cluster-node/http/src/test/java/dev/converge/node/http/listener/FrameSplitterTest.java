package dev.converge.node.http.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CorruptedWebSocketFrameException;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrameSplitterTest {
  private final EmbeddedChannel server =
      new EmbeddedChannel(
          new FrameSplitter(), new WebSocket13FrameDecoder(true, false, FrameSplitter.MAX_PAYLOAD));

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 300, 40_000, 1_000_000})
  void messagesArriveUnchangedHoweverTheirBytesAreCut(int largestRead) {
    Random random = new Random(largestRead);
    EmbeddedChannel client = new EmbeddedChannel(new WebSocket13FrameEncoder(true));
    List<byte[]> sent = new ArrayList<>();
    for (int size : new int[] {0, 1, 125, 126, 16_384, 16_385, 70_001, 3}) {
      byte[] message = new byte[size];
      random.nextBytes(message);
      sent.add(message);
      client.writeOutbound(
          new BinaryWebSocketFrame(Unpooled.wrappedBuffer(message)),
          new PingWebSocketFrame(Unpooled.wrappedBuffer(new byte[9])));
    }
    ByteBuf wire = Unpooled.buffer();
    client.outboundMessages().forEach(bytes -> wire.writeBytes((ByteBuf) bytes));
    client.finishAndReleaseAll();
    while (wire.isReadable()) {
      server.writeInbound(
          Unpooled.copiedBuffer(
              wire.readSlice(Math.min(wire.readableBytes(), 1 + random.nextInt(largestRead)))));
    }

    List<byte[]> received = new ArrayList<>();
    ByteArrayOutputStream message = new ByteArrayOutputStream();
    int pings = 0;
    for (WebSocketFrame frame = server.readInbound(); frame != null; frame = server.readInbound()) {
      if (frame instanceof PingWebSocketFrame) {
        pings++;
      } else {
        message.writeBytes(ByteBufUtil.getBytes(frame.content()));
        if (frame.isFinalFragment()) {
          received.add(message.toByteArray());
          message.reset();
        }
      }
      frame.release();
    }
    assertThat(received).containsExactlyElementsOf(sent);
    assertThat(pings).isEqualTo(sent.size());
  }

  @Test
  void theStartOfAHugeFrameIsPassedOnAtOnce() {
    server.writeInbound(
        Unpooled.wrappedBuffer(HexFormat.of().parseHex("82ff00000100000000000000000001")));
    WebSocketFrame start = server.readInbound();
    assertThat(start.isFinalFragment()).isFalse();
    assertThat(ByteBufUtil.getBytes(start.content())).containsExactly(1);
    start.release();
  }

  /** Without a mask; with a negative length; a long ping; a continuation of nothing. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "820101",
        "82ff800000000000000000000000",
        "89fe010000000000",
        "80fe01000000000001"
      })
  void anInvalidFrameIsRejected(String hex) {
    assertThatThrownBy(
            () -> server.writeInbound(Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex))))
        .isInstanceOf(CorruptedWebSocketFrameException.class);
  }
}
