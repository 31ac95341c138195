package dev.converge.node.http;

import dev.converge.entity.internal.json.LazyJson;
import dev.converge.node.http.message.Body;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.message.WebSocket.Message;
import dev.converge.node.load.CallerQuota;
import java.util.Arrays;
import java.util.Iterator;
import java.util.stream.IntStream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * The data of one response or stream that its client has not read yet. Large data is passed to the
 * connection in pieces, which is the only way to learn when it has left the heap. Methods throw a
 * {@link Problem} 429 if it does not fit the caller's quota. Thread-safe.
 */
public final class UnsentData {
  /** Data of up to this size is not counted; the limit on connections bounds it. */
  static final int SMALL = 16 << 10;

  private static final int PIECE = 16 << 10;

  /** A lazy document holds the order of its elements, which is about a quarter of its text. */
  private static final int LAZY_RATIO = 4;

  private final CallerQuota.Holding holding;

  UnsentData(CallerQuota.Holding holding) {
    this.holding = holding;
  }

  /** Returns a response whose body, if it is large and in memory, counts until it is sent. */
  public HttpResponse response(HttpResponse response) {
    if (!(response.body() instanceof Body.Strict body) || body.data().length <= SMALL) {
      return response;
    }
    int size = body.data().length;
    return response.withBody(new Body.Streamed(body.type(), size, body(size, source(body.data()))));
  }

  /** Returns the body of a response that is rendered as the client reads it. */
  Source<ByteString, NotUsed> body(
      LazyJson document, boolean isNumbersAsText, long length, long heap) {
    return body(heap + length / LAZY_RATIO, pieces(document, isNumbersAsText));
  }

  /** Counts a body only once it is being sent, as that of a HEAD or a 304 never is. */
  private Source<ByteString, NotUsed> body(long heap, Source<ByteString, NotUsed> pieces) {
    if (!holding.hasRoom(heap)) {
      throw noRoom();
    }
    return pieces.watchTermination((none, ended) -> {
      holding.add(heap);
      StreamEnd.then(ended, () -> holding.add(-heap));
      return none;
    });
  }

  /** Returns a part of a stream. */
  public Source<ByteString, NotUsed> bytes(ByteString data) {
    return data.size() <= SMALL
        ? Source.single(data)
        : held(data.size(), source(data.toArrayUnsafe()));
  }

  /** Returns a part of a stream that is rendered as the client reads it. */
  public Source<ByteString, NotUsed> bytes(LazyJson document, boolean isNumbersAsText) {
    return held(document.size(Long.MAX_VALUE) / LAZY_RATIO, pieces(document, isNumbersAsText));
  }

  /** Returns a message for a WebSocket, whose text is UTF-8. */
  public Message message(boolean isText, byte[] data) {
    return data.length <= SMALL
        ? Message.of(isText, data)
        : message(isText, data.length, pieces(data));
  }

  /** Returns a message that is rendered as the client reads it. */
  public Message textMessage(LazyJson document, boolean isNumbersAsText) {
    return message(
        true, document.size(Long.MAX_VALUE) / LAZY_RATIO, document.pieces(isNumbersAsText));
  }

  private Message message(boolean isText, long heap, Iterator<byte[]> pieces) {
    hold(heap);
    return new Message(isText, pieces, () -> holding.add(-heap));
  }

  /** Releases what was never sent; called at the end of a stream. */
  public void close() {
    holding.close();
  }

  /** Returns whether the stream has ended, so that nobody will read further data. */
  public boolean isClosed() {
    return holding.isClosed();
  }

  private void hold(long heap) {
    // An ended stream discards its last message, which must not be reported as overload.
    if (!holding.tryAdd(heap) && !isClosed()) {
      throw noRoom();
    }
  }

  private <T> Source<T, NotUsed> held(long heap, Source<T, NotUsed> pieces) {
    hold(heap);
    return pieces.watchTermination((none, ended) -> {
      StreamEnd.then(ended, () -> holding.add(-heap));
      return none;
    });
  }

  private static Source<ByteString, NotUsed> source(byte[] data) {
    return Source.fromIterator(() -> pieces(data)).map(ByteString::fromArrayUnsafe);
  }

  /** Returns copies: a slice that waits at the socket would keep all of the data on the heap. */
  private static Iterator<byte[]> pieces(byte[] data) {
    return IntStream.iterate(0, from -> from < data.length, from -> from + PIECE)
        .mapToObj(from -> Arrays.copyOfRange(data, from, Math.min(data.length, from + PIECE)))
        .iterator();
  }

  private static Source<ByteString, NotUsed> pieces(LazyJson document, boolean isNumbersAsText) {
    return Source.fromIterator(() -> document.pieces(isNumbersAsText))
        .map(ByteString::fromArrayUnsafe);
  }

  private static Problem noRoom() {
    return Problem.tooMany(
        "the memory limit for unread responses is reached; read fewer large values"
            + " concurrently and retry");
  }
}
